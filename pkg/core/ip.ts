/** IP address helpers. Experiments are also validated in the browser, so this file doesn't use `node:net`. */

const BYTE = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = new RegExp(`^${BYTE}(?:\\.${BYTE}){3}$`);

/** Whether a string is an IPv4 address, or an IPv6 address without a zone. */
export function isIp(text: string): boolean {
  return isIpv4(text) || (/^[\da-f:.]+$/i.test(text) && URL.canParse(`http://[${text}]`));
}

/** Whether only this machine can reach the address. */
export function isLoopback(ip: string): boolean {
  const unmapped = ip.replace(/^::ffff:/i, '');
  return ip === 'localhost' || ip === '::1' || (isIpv4(unmapped) && unmapped.startsWith('127.'));
}

/** Maps `localhost` to 127.0.0.1, even if the system prefers ::1. Other names vary by machine and are left as is. */
export function resolveLocalhost(ip: string): string {
  return ip === 'localhost' ? '127.0.0.1' : ip;
}

/** Formats an address for messages, such as `127.0.0.1:8080` or `[::1]:8080`. */
export function addressText({ ip, port }: { readonly ip: string; readonly port: number }): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}

function isIpv4(text: string): boolean {
  return IPV4.test(text);
}
