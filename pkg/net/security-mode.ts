/** The security mode names (see `sockets.ts`), in their own file so that they can be imported without the sockets. */
import { isLoopback } from '../core/ip.ts';

export const SECURITY_MODES = ['auth', 'tls', 'off'] as const;
export type SecurityMode = (typeof SECURITY_MODES)[number];

/** Traffic that can leave this machine is encrypted by default. */
export function defaultSecurityMode(ip: string): SecurityMode {
  return isLoopback(ip) ? 'auth' : 'tls';
}
