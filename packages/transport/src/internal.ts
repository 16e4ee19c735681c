/** For the other `@ml` packages of the same version. It can change in any release. */
export { type TcpTransportFlags, tcpTransportDefaults } from './tcp/options.ts';
