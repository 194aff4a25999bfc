import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Environment } from '../../network/settings.ts';

/** URLs that a sandbox may read, and where the node fetches them from. */
export interface Registry {
  /** Common prefix of these URLs, ending in a slash. */
  readonly prefix: string;
  /** Tried in order until one has the file. They may contain credentials, which the sandbox never sees. */
  readonly sources: readonly URL[];
  /** File with additional CAs. */
  readonly caFile?: string;
  readonly isUnverified?: boolean;
}

export interface RegistryAccess {
  readonly registries: readonly Registry[];
  /** Variables that point package managers to them. */
  readonly env: Readonly<Record<string, string>>;
}

export const PUBLIC_NPM = 'https://registry.npmjs.org/';
const PUBLIC_PYPI = 'https://pypi.org/simple/';
const PUBLIC_GO = 'https://proxy.golang.org/';
const MAVEN_CENTRAL = 'https://repo.maven.apache.org/maven2/';

/** Lock files name the public registry, so its URLs are mapped to the node's own. */
export function readNpmAccess(env: Environment): RegistryAccess {
  const own = parseUrls(env.npm_config_registry);
  const sources = own.length > 0 ? own : [new URL(PUBLIC_NPM)];
  return {
    registries: [
      ...[PUBLIC_NPM, 'https://registry.yarnpkg.com/'].map((prefix) => ({ prefix, sources })),
      ...own.flatMap((url) => [allow(url), allow(url.origin)]),
    ],
    env: { npm_config_registry: PUBLIC_NPM },
  };
}

/** https://pip.pypa.io/en/stable/topics/configuration/ */
export function readPythonAccess(env: Environment): RegistryAccess {
  const [own] = parseUrls(env.PIP_INDEX_URL);
  const index = own ?? new URL(PUBLIC_PYPI);
  const extras = parseUrls(env.PIP_EXTRA_INDEX_URL);
  const links = splitList(env.PIP_FIND_LINKS).map(
    (each) => URL.parse(each) ?? toFolderUrl(pathToFileURL(resolve(each))),
  );
  const all = [index, ...extras, ...links];
  const toVisible = (url: URL) =>
    url.protocol === 'file:' ? `https://folders.invalid/${all.indexOf(url)}/` : removeLogin(url);
  const registries = [
    { prefix: PUBLIC_PYPI, sources: [index] },
    allow('https://files.pythonhosted.org/'),
    // An index keeps its files beside its lists.
    ...all.flatMap((url) =>
      url.protocol === 'file:'
        ? [{ prefix: toVisible(url), sources: [toFolderUrl(url)] }]
        : [allow(new URL(url.pathname.endsWith('/') ? '..' : '.', url)), allow(url.origin)],
    ),
  ];
  const trusted = splitList(env.PIP_TRUSTED_HOST);
  const isTrusted = ({ host, hostname }: URL) => trusted.includes(host) || trusted.includes(hostname);
  const plain = all.filter(({ protocol }) => protocol === 'http:').map(({ host }) => host);
  return {
    registries: registries.map((each) => ({
      ...each,
      caFile: env.PIP_CERT,
      isUnverified: each.sources.some(isTrusted),
    })),
    env: {
      PIP_INDEX_URL: toVisible(index),
      PIP_EXTRA_INDEX_URL: extras.map(toVisible).join(' '),
      PIP_FIND_LINKS: links.map(toVisible).join(' '),
      PIP_TRUSTED_HOST: plain.join(' '),
    },
  };
}

/** Only module proxies are contacted, never the modules' own repositories. https://go.dev/ref/mod#module-proxy */
export function readGoAccess(env: Environment): RegistryAccess {
  const { GOSUMDB = 'sum.golang.org', GONOSUMDB = '' } = env;
  const [name = '', address = `https://${name.split('+')[0]}`] = splitList(GOSUMDB || 'sum.golang.org');
  const checksums = name === 'off' ? [] : parseUrls(address);
  return {
    registries: [
      { prefix: PUBLIC_GO, sources: parseUrls((env.GOPROXY || PUBLIC_GO).replaceAll(/[,|]/g, ' ')) },
      ...checksums.map(allow),
    ],
    env: {
      GOPROXY: PUBLIC_GO,
      GONOPROXY: 'none',
      GOVCS: '*:off',
      GOSUMDB: [name, ...checksums.map(removeLogin)].join(' '),
      GONOSUMDB,
    },
  };
}

export function readCargoAccess(): RegistryAccess {
  return { registries: ['https://index.crates.io/', 'https://static.crates.io/'].map(allow), env: {} };
}

export function readJavaAccess(env: Environment): RegistryAccess {
  const own = parseUrls(env.MAVEN_MIRROR_URL);
  const sources = own.length > 0 ? own : [new URL(MAVEN_CENTRAL)];
  return {
    registries: [
      ...[MAVEN_CENTRAL, 'https://repo1.maven.org/maven2/'].map((prefix) => ({ prefix, sources })),
      ...[...own, 'https://plugins.gradle.org/m2/', 'https://services.gradle.org/distributions/'].map(allow),
    ],
    env: {},
  };
}

function allow(address: URL | string): Registry {
  const url = toFolderUrl(new URL(address));
  return { prefix: removeLogin(url), sources: [url] };
}

function parseUrls(text: string | undefined): URL[] {
  const urls = splitList(text).flatMap((each) => URL.parse(each) ?? []);
  return urls.filter(({ protocol }) => /^(?:https?|file):$/.test(protocol)).map(toFolderUrl);
}

function splitList(text = ''): string[] {
  return text.match(/\S+/g) ?? [];
}

function toFolderUrl(url: URL): URL {
  return url.pathname.endsWith('/') ? url : new URL(`${url.href}/`);
}

function removeLogin({ origin, pathname }: URL): string {
  return `${origin}${pathname}`;
}
