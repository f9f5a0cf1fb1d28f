/** Matches the address that a process listens on with the one that it tells its peers to dial. */
import { networkInterfaces } from 'node:os';
import { isIp } from '../core/ip.ts';
import { ANY_ADDRESS } from './listen-host.ts';

/** The addresses of each of a machine's network interfaces. */
export type Interfaces = readonly (readonly string[])[];

export const ANY_IPV4 = '0.0.0.0';

/** What to do if `reachableAddress` finds no address. */
export const IPV6_FIX = `To listen on IPv6 too, set nodes.ip to :: instead of ${ANY_IPV4}`;

export const isWildcard = (ip: string): boolean => ip === ANY_IPV4 || ip === ANY_ADDRESS;
const isIpv6 = (ip: string): boolean => ip.includes(':');

export function localInterfaces(): Interfaces {
  try {
    return Object.values(networkInterfaces()).map((found = []) =>
      found.map(({ address }) => address),
    );
  } catch {
    // Some sandboxes don't let a process list them.
    return [];
  }
}

/**
 * Returns an address at which peers can reach a listener, or undefined if it only accepts IPv4 on an IPv6 network.
 * @param ip The machine's address on the network that the peers use.
 */
export function reachableAddress(
  listen: string,
  ip: string,
  interfaces: Interfaces,
): string | undefined {
  if (listen !== ANY_IPV4 || !isIpv6(ip)) return ip;
  return interfaceWith(ip, interfaces)?.find((other) => !isIpv6(other));
}

/**
 * Returns where to listen so that other machines can dial `ip`. That takes a wildcard if `ip` belongs to a NAT gateway,
 * or if it's a hostname, which those machines may resolve differently.
 */
export function listenAddress(ip: string, interfaces: Interfaces): string {
  if (!isIp(ip)) return ANY_ADDRESS;
  if (interfaceWith(ip, interfaces) !== undefined) return ip;
  return isIpv6(ip) ? ANY_ADDRESS : ANY_IPV4;
}

function interfaceWith(ip: string, interfaces: Interfaces): readonly string[] | undefined {
  const [bare = ''] = ip.split('%');
  // An IPv6 address has many spellings, and a URL uses the same one as the system.
  const canonical = isIpv6(bare) ? new URL(`http://[${bare}]`).hostname.slice(1, -1) : bare;
  return interfaces.find((addresses) => addresses.includes(canonical));
}
