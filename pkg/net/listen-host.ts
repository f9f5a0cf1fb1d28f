/**
 * Chooses the listen address for a hostname. Many systems resolve their own hostname to a loopback address: 127.0.1.1
 * on Debian, 127.0.0.1 on Red Hat, and 127.0.0.2 or ::1 with nss-myhostname. Other machines can't connect to those
 * addresses, so in that case we listen on all addresses instead.
 */
import { isIp, isLoopback } from '../core/ip.ts';

/** The wildcard address, which covers every IP version that this machine supports. */
export const ANY_ADDRESS = '::';

/** Debian uses this address only for the machine's own hostname. */
const DEBIAN_HOSTNAME_IP = '127.0.1.1';

/** Matches loopback names, such as `localhost.localdomain`, `localhost4`, `ip6-localhost`, and `app.localhost`. */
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

/** Whether two hostnames are equal, allowing either one to omit the domain. */
function isSameHost(name: string, hostname: string): boolean {
  const [short = '', long = ''] = [name, hostname]
    .map((text) => text.toLowerCase().replace(/\.$/, ''))
    .toSorted((a, b) => a.length - b.length);
  return short !== '' && (long === short || long.startsWith(`${short}.`));
}
