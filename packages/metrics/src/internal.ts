/** For the other `@ml` packages of the same version. These exports can change in any release. */

export type { Catalog } from './catalog.ts';
export { type CatalogEntry, catalog } from './catalog.ts';
export { asRegisterer } from './registry.ts';
