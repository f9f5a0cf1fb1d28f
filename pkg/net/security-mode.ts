/** The names of the security modes; see `sockets.ts`. A separate file for code that only needs the names. */
import { isLoopback } from '../core/ip.ts';

export const SECURITY_MODES = ['auth', 'tls', 'off'] as const;
export type SecurityMode = (typeof SECURITY_MODES)[number];

/** Traffic that can leave this machine is encrypted by default. */
export function defaultSecurityMode(ip: string): SecurityMode {
  return isLoopback(ip) ? 'auth' : 'tls';
}
