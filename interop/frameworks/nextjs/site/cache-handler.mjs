export { CacheHandler as default } from '@ml/cluster/next';
