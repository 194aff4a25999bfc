import { getProcessNetwork, type NetworkSettings } from './settings.ts';

let isTrusted = false;

/**
 * Makes every later TLS connection of this process trust the system's store and the given files, too. Takes 100 ms and
 * 12 MB, so it waits for the first such connection.
 */
export function trustCaCertificates(): void {
  if (isTrusted) return;
  isTrusted = true;
  process.getBuiltinModule('node:tls').setDefaultCACertificates(collectAuthorities(getProcessNetwork()));
}

const bundles = new WeakMap<NetworkSettings, string>();

/**
 * Returns a PEM bundle for other programs; undefined if no file is configured. It includes the default CAs, because
 * most programs trust only the file that they are given.
 */
export function getCaBundle(settings: NetworkSettings): string | undefined {
  if (settings.caFiles.length === 0) return undefined;
  return bundles.getOrInsertComputed(settings, () => collectAuthorities(settings).join(''));
}

/** Whether a PEM block holds a certificate. One that does not would make its whole list unusable. */
function isCertificate(pem: string): boolean {
  try {
    return new (process.getBuiltinModule('node:crypto').X509Certificate)(pem).raw.length > 0;
  } catch {
    return false;
  }
}

function collectAuthorities({ caFiles }: NetworkSettings): string[] {
  const tls = process.getBuiltinModule('node:tls');
  const defaults = new Set([...tls.getCACertificates('bundled'), ...tls.getCACertificates('system')].map(normalizePem));
  const configured = caFiles.flatMap(({ certificates }) => certificates).map(normalizePem);
  return [...new Set([...defaults, ...configured.filter((pem) => !defaults.has(pem) && isCertificate(pem))])];
}

/** Stores wrap the same certificate at different widths. */
function normalizePem(pem: string): string {
  const lines = pem.replaceAll(/-----[A-Z ]+-----|\s/g, '').match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}
