/** Replaces a wildcard address with loopback, because a client cannot connect to it. */
export function toConnectableHost(host: string): string {
  if (host === '0.0.0.0') return '127.0.0.1';
  if (host === '::') return '[::1]';
  return host.includes(':') ? `[${host}]` : host;
}
