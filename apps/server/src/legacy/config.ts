export {
  checkServerConfig,
  type EffectiveExtras,
  type ExtrasConfig,
  effectiveExtras,
  type HttpConfig,
  joinEntries,
  type MemberlistBlock,
  type ServerConfig,
  serverConfig,
} from './server-config.ts';
