import { PROXY_VARIABLES } from './settings.ts';

export const CERTIFICATE_FIX = 'if the certificate is from a private CA, set NODE_EXTRA_CA_CERTS to the CA’s PEM file';
export const DIRECT_FIX = 'if you are behind a proxy, check HTTPS_PROXY and NO_PROXY';

/** Codes of OpenSSL for a certificate from an unknown authority. */
const UNKNOWN_AUTHORITY = /SELF_SIGNED_CERT|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF|CERT_UNTRUSTED/;
const UNREACHABLE = /^(ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH|ETIMEDOUT|UND_ERR_CONNECT_TIMEOUT)$/;

export interface FailedConnection {
  readonly destination: URL;
  /** Absent: the connection was direct. */
  readonly proxy?: URL;
}

const explained = new WeakSet<Error>();

/**
 * Appends a hint about which variable to set to the error's message, which every client reports. The error is mutated,
 * because the clients compare its class and code.
 */
export function explainFailure(error: unknown, connection: FailedConnection): void {
  if (!(error instanceof Error) || explained.has(error)) return;
  const code = 'code' in error ? String(error.code) : '';
  const fix = suggestFix(code, error.message, connection);
  if (fix === undefined) return;
  explained.add(error);
  // undici reports the refusal of a proxy as an AbortError, which fetch would replace by "Request was cancelled".
  if (error.message.startsWith('Proxy response')) error.name = 'ProxyError';
  // Node's own advice, a flag for the system's store, changes nothing here.
  error.message = `${error.message.replace(/; if the root CA .*/, '') || code}; ${fix}`;
}

export function isUnknownAuthority(code: string): boolean {
  return UNKNOWN_AUTHORITY.test(code);
}

function suggestFix(code: string, message: string, { destination, proxy }: FailedConnection): string | undefined {
  if (isUnknownAuthority(code)) return CERTIFICATE_FIX;
  if (code === 'ABORT_ERR') return undefined;
  if (proxy !== undefined) return suggestProxyFix(message, destination, proxy);
  const isExternal = destination.protocol === 'https:' && UNREACHABLE.test(code);
  return isExternal ? DIRECT_FIX : undefined;
}

/** @param message of the client whose connection through the proxy failed */
export function suggestProxyFix(message: string, { protocol, hostname, origin }: URL, proxy: URL): string {
  if (origin === proxy.origin) return `this is the proxy ${proxy.host}: check HTTPS_PROXY and HTTP_PROXY`;
  const variable = PROXY_VARIABLES[protocol === 'https:' ? 'https:' : 'http:'];
  return /(?<![:.\d])407\b/.test(message)
    ? `the proxy ${proxy.host} requires a valid USER:PASSWORD@ in ${variable}`
    : `check the proxy ${proxy.host} in ${variable}, or add ${hostname} to NO_PROXY`;
}
