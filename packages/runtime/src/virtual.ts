export * from './legacy/virtual.ts';
export * from './virtual/virtual-runtime.ts';
