/**
 * Chooses the address to listen on for a host name. Many systems resolve their own host name to a loopback address:
 * 127.0.1.1 on Debian, 127.0.0.1 on Red Hat, 127.0.0.2 or ::1 with nss-myhostname. Other machines cannot connect to
 * that address, yet a process that listens under the host name should be reachable.
 */
import { isIp, isLoopback } from '../core/ip.ts';

/** All addresses of this machine, in whichever IP versions it supports. */
export const ANY_ADDRESS = '::';

/** Debian resolves the machine's own name to this address, and no other name. */
const DEBIAN_HOSTNAME_IP = '127.0.1.1';

/** Names for loopback: `localhost`, `localhost.localdomain`, `localhost4`, `ip6-localhost`, `app.localhost`. */
const LOCAL_NAME = /^(?:(?:ip6-)?localhost\d?|ip6-loopback)(?:\.|$)|\.localhost\.?$/i;

/**
 * @param addresses What the name resolves to on this machine.
 * @param hostname The name of this machine.
 */
export function listenHost(name: string, addresses: readonly string[], hostname: string): string {
  if (isIp(name) || LOCAL_NAME.test(name)) return name;
  const isOwnName = addresses.includes(DEBIAN_HOSTNAME_IP) || isSameHost(name, hostname);
  return isOwnName && addresses.some(isLoopback) ? ANY_ADDRESS : name;
}

/** Whether two names are the same, or one of them the other without its domain. */
function isSameHost(name: string, hostname: string): boolean {
  const [short = '', long = ''] = [name, hostname]
    .map((text) => text.toLowerCase().replace(/\.$/, ''))
    .toSorted((a, b) => a.length - b.length);
  return short !== '' && (long === short || long.startsWith(`${short}.`));
}
