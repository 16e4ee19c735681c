// Deprecated: use `@ml/wire`, an optional peer of this package.
export * from '@ml/wire/legacy/snappy';
