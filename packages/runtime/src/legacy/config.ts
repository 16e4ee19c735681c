// Deprecated: use `@ml/config`, an optional peer of this package.
export * from '@ml/config/legacy';
