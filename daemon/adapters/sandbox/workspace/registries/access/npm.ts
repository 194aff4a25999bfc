import { parse } from 'ini';
import type { Environment } from '../../../../network/settings.ts';
import { Login, type LoginScope, removeLogin } from '../login.ts';
import { allow, parseUrls, type RegistryAccess, redirect } from '../registry.ts';
import { denyUntilFixed, expandHome, readUserFile } from './user-files.ts';

export const PUBLIC_NPM = 'https://registry.npmjs.org/';
const PUBLIC_PREFIXES = [PUBLIC_NPM, 'https://registry.yarnpkg.com/'];
/** Metadata and archives of packages, but no account or token API, and nothing else that a forge serves. */
const PACKAGE_PATH = new RegExp(
  [
    String.raw`^(?:@[\w.-]+/)?\w[\w.-]*(?:/\d[\w.+-]*)?$`,
    String.raw`(?:^|/)@[\w.-]+%2f[\w.-]+$`,
    String.raw`(?:^|/)-/(?:[@\d][^/]*/)?[^/]+\.tgz$`,
    // GitHub Packages
    '^download/@',
  ].join('|'),
  'i',
);
const REGISTRY_KEY = /^(?:(@[\w.-]+):)?registry$/;
const LOGIN_KEY = /^(\/\/.+?)\/?:(?:_authToken|_auth|_password)$/i;
const LOOPBACK = /^\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])[:/]/;
const HINTS = {
  allow: "registry or @SCOPE:registry in the node's ~/.npmrc, or npm_config_registry",
  login: "//HOST/PATH/:_authToken in the node's ~/.npmrc",
};

type Settings = ReadonlyMap<string, string>;

/**
 * Lock files name the public registry, so its URLs are mapped to the node's own. So are those of the node's scopes,
 * which then work with every package manager. https://docs.npmjs.com/cli/configuring-npm/npmrc
 */
export function readNpmAccess(env: Environment): RegistryAccess {
  const settings = readSettings(env);
  const main = parseUrls(settings.get('registry'))[0] ?? new URL(PUBLIC_NPM);
  const scopes = [...settings].flatMap(([key, value]) => {
    const name = REGISTRY_KEY.exec(key)?.[1];
    // Clients differ in how they write the slash after a scope.
    const toStarts = (url: URL) => ['/', '%2f', '%2F'].map((slash) => ({ url, start: `${name}${slash}` }));
    return name === undefined ? [] : parseUrls(value).flatMap(toStarts);
  });
  const named = [main, ...scopes.map(({ url }) => url)];
  const own = [...named, ...listLoginUrls(settings, named)].filter((url) => !isPublic(url));
  const caFile = expandHome(settings.get('cafile'), env);
  const [invalid] = [...settings].find(([key, url]) => REGISTRY_KEY.test(key) && parseUrls(url).length === 0) ?? [];
  return denyUntilFixed(invalid && `${invalid} in the node's ~/.npmrc or npm_config_${invalid} to a valid URL`, {
    registries: [
      ...PUBLIC_PREFIXES.flatMap((prefix) => [
        redirect(prefix, [main]),
        ...scopes.map(({ url, start }) => redirect(prefix + start, [removeLogin(url) + start])),
      ]),
      ...own.flatMap((url) => (url.protocol === 'file:' ? [] : [allow(url), allow(url.origin)])),
    ].map((each) => ({ ...each, caFile })),
    logins: [
      ...own.map((url) => Login.fromUrl(url)),
      ...own.map((url) => createLogin(settings, url, { prefix: removeLogin(url), paths: PACKAGE_PATH })),
      isPublic(main) ? undefined : parseLogin(settings, '', { prefix: removeLogin(main), paths: PACKAGE_PATH }),
      // Whoever publishes has a token for the public registry. It is used only for scopes that are assigned to it.
      ...scopes.map(({ url, start }) =>
        isPublic(url) ? createLogin(settings, url, { prefix: removeLogin(url) + start }) : undefined,
      ),
    ].filter((each) => each !== undefined),
    env: { npm_config_registry: PUBLIC_NPM },
    hints: buildHints(env),
  });
}

/** Returns the URL of the registry that replaces the public one on this node. */
export function findNpmMirror(env: Environment): string | undefined {
  return parseUrls(readSettings(env).get('registry')).map(removeLogin)[0];
}

/** A setting may be there already, and only its variable missing. */
function buildHints(env: Environment): RegistryAccess['hints'] {
  const names = [
    ...listSettings(env)
      .join()
      .matchAll(/\$\{(\w{1,100})\}/g),
  ].map(([, name]) => name);
  if (names.length === 0) return HINTS;
  const unset = `the unset variable ${[...new Set(names)].slice(0, 3).join(' or ')}, which the node's ~/.npmrc uses, or else`;
  return { allow: `${unset} ${HINTS.allow}`, login: `${unset} ${HINTS.login}` };
}

/** A setting that refers to an unset variable is omitted. */
function readSettings(env: Environment): Settings {
  return new Map(listSettings(env).filter(([, value]) => value !== '' && !value.includes('${')));
}

/** Variables come last, so they override the user's file. */
function listSettings(env: Environment): (readonly [string, string])[] {
  const variables = Object.entries(env).flatMap(([name, value]) =>
    /^npm_config_/i.test(name) && value ? [[name.slice('npm_config_'.length), value] as const] : [],
  );
  const file = variables.find(([name]) => name.toLowerCase() === 'userconfig')?.[1];
  const text = file === undefined ? readUserFile(env.HOME, '.npmrc') : readUserFile(expandHome(file, env));
  // Sections, lists and switches set no registry.
  const lines = Object.entries<unknown>(parse(text)).flatMap(([key, value]) =>
    typeof value === 'string' || typeof value === 'number' ? [[key, String(value)] as const] : [],
  );
  const expand = (each: string) =>
    each.replaceAll(
      /\$\{(\w+)(\?)?\}/g,
      (whole, name: string, optional?: string) => env[name] || (optional ? '' : whole),
    );
  // Paths are case-sensitive.
  const normalize = (key: string) => key.replace(/[^:]*$/, (name) => name.toLowerCase());
  return [...lines, ...variables].map(([key, value]) => [normalize(expand(key)), expand(value)] as const);
}

/** A login also allows its registry, for repositories that assign their scopes themselves. Its key has no scheme. */
function listLoginUrls(settings: Settings, named: readonly URL[]): URL[] {
  return [...settings.keys()].flatMap((key) => {
    const [, place] = LOGIN_KEY.exec(key) ?? [];
    if (place === undefined) return [];
    const known = named.find(({ host }) => `${place}/`.startsWith(`//${host}/`));
    return parseUrls(`${known?.protocol ?? (LOOPBACK.test(`${place}/`) ? 'http:' : 'https:')}${place}/`);
  });
}

/** As in npm, the login of the nearest parent path applies. */
function createLogin(settings: Settings, { host, pathname }: URL, scope: LoginScope): Login | undefined {
  for (let place = `//${host}${pathname}`; place.length > 2; place = place.replace(/[^/]+$|\/$/, '')) {
    const login = parseLogin(settings, `${place}:`, scope);
    if (login !== undefined) return login;
  }
  return undefined;
}

function parseLogin(settings: Settings, keyPrefix: string, scope: LoginScope): Login | undefined {
  const [token, auth, username, password] = ['_authtoken', '_auth', 'username', '_password'].map((name) =>
    settings.get(keyPrefix + name),
  );
  if (token !== undefined) return new Login(scope, `Bearer ${token}`);
  if (auth !== undefined) return new Login(scope, `Basic ${auth}`);
  if (username === undefined || password === undefined) return undefined;
  return Login.basic(scope, username, Buffer.from(password, 'base64').toString());
}

function isPublic({ host }: URL): boolean {
  return PUBLIC_PREFIXES.includes(`https://${host}/`);
}
