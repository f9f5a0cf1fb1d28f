/** The names of the security modes. They have their own file so that importing them doesn't load `sockets.ts`. */
import { isLoopback } from '../core/ip.ts';

export const SECURITY_MODES = ['auth', 'tls', 'off'] as const;
export type SecurityMode = (typeof SECURITY_MODES)[number];

/** Defaults to TLS unless the address is loopback, so that traffic that can leave this machine is encrypted. */
export function defaultSecurityMode(ip: string): SecurityMode {
  return isLoopback(ip) ? 'auth' : 'tls';
}
