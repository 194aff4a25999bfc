import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorMessage } from '#protocols/errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** How a process reaches other machines. */
export interface NetworkSettings {
  /** By the protocol of the destination. The URLs may contain credentials: show only their `origin`. */
  readonly proxies: { readonly 'http:'?: URL; readonly 'https:'?: URL };
  /** Entries of `NO_PROXY`, in lower case. */
  readonly noProxy: readonly string[];
  /** Whether the local network is reached without a proxy, even if `NO_PROXY` does not name it. */
  readonly isLocalDirect: boolean;
  readonly caFiles: readonly CaFile[];
  /** Variables that are ignored, because their value is unusable. */
  readonly problems: readonly NetworkProblem[];
}

interface CaFile {
  readonly variable: string;
  readonly path: string;
  /** In PEM. */
  readonly certificates: readonly string[];
}

export interface NetworkProblem {
  readonly topic: 'proxy' | 'authorities';
  readonly problem: string;
  readonly fix: string;
}

export const PROXY_VARIABLES = { 'https:': 'HTTPS_PROXY', 'http:': 'HTTP_PROXY' } as const;
const CA_VARIABLES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'];
/** A system's whole CA store takes a quarter of this. */
const MAX_CA_FILE_BYTES = 2 ** 20;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\w\s+/=]+-----END CERTIFICATE-----/g;

let cachedSettings: NetworkSettings | undefined;

/** Returns the settings of this process, which are read once. */
export function getProcessNetwork(): NetworkSettings {
  cachedSettings ??= readNetwork(process.env);
  return cachedSettings;
}

/** Never throws: these variables are often set for a whole machine, and a node that does not need them must start. */
export function readNetwork(env: Environment): NetworkSettings {
  const problems: NetworkProblem[] = [];
  const proxies: { 'http:'?: URL; 'https:'?: URL } = {};
  for (const protocol of ['https:', 'http:'] as const) {
    const { name, value } = readVariable(PROXY_VARIABLES[protocol], env);
    const proxy = value === '' ? undefined : parseProxy(value);
    if (proxy === undefined && value !== '') problems.push(invalidProxyProblem(name));
    else if (proxy !== undefined) proxies[protocol] = proxy;
  }
  const caFiles: CaFile[] = [];
  for (const variable of CA_VARIABLES) {
    const path = env[variable];
    try {
      if (path) caFiles.push({ variable, path: resolve(path), certificates: readCertificates(path) });
    } catch (error) {
      problems.push({
        topic: 'authorities',
        problem: `${variable} is ignored: ${path} cannot be used (${errorMessage(error)})`,
        fix: `Set ${variable} to a readable file with PEM certificates.`,
      });
    }
  }
  const noProxy =
    readVariable('NO_PROXY', env)
      .value.toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  // With its own proxy support enabled, Node sends everything that NO_PROXY does not list to the proxy.
  const isLocalDirect = env.NODE_USE_ENV_PROXY !== '1' && !env.NODE_OPTIONS?.includes('--use-env-proxy');
  return { proxies, noProxy, isLocalDirect, caFiles, problems };
}

/** Lower case takes precedence, as in curl, git and Node. */
function readVariable(upper: string, env: Environment): { readonly name: string; readonly value: string } {
  const name = env[upper.toLowerCase()] ? upper.toLowerCase() : upper;
  return { name, value: env[name]?.trim() ?? '' };
}

function parseProxy(value: string): URL | undefined {
  const url = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (url === null || !/^https?:$/.test(url.protocol)) return undefined;
  // An unencoded `/`, `?` or `#` in a password turns the user name into the host.
  if (`${url.pathname}${url.search}${url.hash}` !== '/') return undefined;
  try {
    decodeCredentials(url);
    return url;
  } catch {
    return undefined;
  }
}

/** Omits the value, because a password in it cannot be identified and masked. */
function invalidProxyProblem(variable: string): NetworkProblem {
  return {
    topic: 'proxy',
    problem: `${variable} is ignored: it is not a valid HTTP proxy URL`,
    fix: `Set ${variable} to a URL like http://proxy.example.com:3128. Percent-encode special characters in USER:PASSWORD@ (%2F, %23).`,
  };
}

/** Returns `user:password`, decoded; undefined if the proxy has neither. */
export function decodeCredentials({ username, password }: URL): string | undefined {
  return username === '' && password === '' ? undefined : decodeURIComponent(`${username}:${password}`);
}

/** Returns the passwords of the proxies, both encoded and decoded. A user name without a password is a token. */
export function listProxySecrets({ proxies }: NetworkSettings): readonly string[] {
  const secrets = Object.values(proxies).map(({ username, password }) => password || username);
  return secrets.filter(Boolean).flatMap((secret) => [secret, decodeURIComponent(secret)]);
}

/** For the output of a program that was given the proxies. */
export function hideProxySecrets(text: string, settings: NetworkSettings): string {
  return listProxySecrets(settings).reduce((masked, secret) => masked.replaceAll(`${secret}@`, '…@'), text);
}

function readCertificates(path: string): readonly string[] {
  const stats = statSync(path);
  if (!stats.isFile()) throw new Error('it is not a file');
  if (stats.size > MAX_CA_FILE_BYTES) throw new Error(`it has more than ${MAX_CA_FILE_BYTES} bytes`);
  const certificates = readFileSync(path, 'latin1').match(CERTIFICATE) ?? [];
  if (certificates.length === 0) throw new Error('it contains no PEM certificate');
  const damaged = certificates.findIndex((pem) => !hasCompleteDer(pem));
  if (damaged !== -1) throw new Error(`certificate ${damaged + 1} is malformed`);
  return certificates;
}

/** Detects missing lines by the DER length prefix. Parsing a system store would delay the start by 30 ms. */
function hasCompleteDer(pem: string): boolean {
  const der = Buffer.from(pem.replaceAll(/-----[A-Z ]+-----/g, ''), 'base64');
  const lengthBytes = (der[1] ?? 0) - 0x80;
  if (lengthBytes < 1 || lengthBytes > 3 || der.length < 2 + lengthBytes) return false;
  return der.length >= 2 + lengthBytes + der.readUIntBE(2, lengthBytes);
}
