import { type NetworkSettings, processNetwork } from './settings.ts';

let isTrusted = false;

/**
 * Makes every later TLS connection of this process trust the system's store and the given files, too. Takes 100 ms and
 * 12 MB, so it waits for the first such connection.
 */
export function trustAuthorities(): void {
  if (isTrusted) return;
  isTrusted = true;
  // Before 24.5, Node lacks the function, and trusts only NODE_EXTRA_CA_CERTS beside its own.
  process.getBuiltinModule('node:tls').setDefaultCACertificates?.(authoritiesOf(processNetwork()));
}

const bundles = new WeakMap<NetworkSettings, string>();

/**
 * Returns a PEM file for other programs; undefined if no file is given. It includes the usual authorities, because most
 * programs trust only the file that they are given.
 */
export function caBundleOf(settings: NetworkSettings): string | undefined {
  if (settings.caFiles.length === 0) return undefined;
  if (!bundles.has(settings)) bundles.set(settings, authoritiesOf(settings).join(''));
  return bundles.get(settings);
}

/** Whether a PEM block holds a certificate. One that does not would make its whole list unusable. */
function isCertificate(pem: string): boolean {
  try {
    return new (process.getBuiltinModule('node:crypto').X509Certificate)(pem).raw.length > 0;
  } catch {
    return false;
  }
}

function authoritiesOf({ caFiles }: NetworkSettings): string[] {
  const tls = process.getBuiltinModule('node:tls');
  const usual = new Set([...tls.getCACertificates('bundled'), ...tls.getCACertificates('system')].map(normalized));
  const given = caFiles.flatMap(({ certificates }) => certificates).map(normalized);
  return [...new Set([...usual, ...given.filter((pem) => !usual.has(pem) && isCertificate(pem))])];
}

/** Stores wrap the same certificate at different widths. */
function normalized(pem: string): string {
  const lines = pem.replaceAll(/-----[A-Z ]+-----|\s/g, '').match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}
