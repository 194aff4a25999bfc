import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Environment } from '../../../../network/settings.ts';
import { Login, removeLogin } from '../login.ts';
import { allow, parseUrls, type RegistryAccess, redirect, splitList, toFolderUrl } from '../registry.ts';
import { parsePipConf } from './pip-conf.ts';
import { denyUntilFixed, expandHome, findConfigDir, readLogin, readUserFile } from './user-files.ts';

const PUBLIC_PYPI = 'https://pypi.org/simple/';
const HINTS = {
  allow: 'PIP_INDEX_URL or PIP_EXTRA_INDEX_URL on the node',
  login: "the login in the node's ~/.netrc, or in the URL of the index",
};

/** https://pip.pypa.io/en/stable/topics/configuration/ */
export function readPythonAccess(env: Environment): RegistryAccess {
  const { read, fix } = readSettings(env);
  const index = parseIndexes(read('index-url'))[0] ?? new URL(PUBLIC_PYPI);
  const extras = parseIndexes(read('extra-index-url'));
  const invalid = ['index-url', 'extra-index-url'].find((name) => read(name) && parseIndexes(read(name)).length === 0);
  const links = splitList(env.PIP_FIND_LINKS).map(
    (each) => URL.parse(each) ?? toFolderUrl(pathToFileURL(resolve(each))),
  );
  const all = [index, ...extras, ...links];
  const toVisible = (url: URL) =>
    url.protocol === 'file:' ? `https://folders.invalid/${all.indexOf(url)}/` : removeLogin(url);
  // An index keeps its files beside its lists.
  const toParent = (url: URL) => removeLogin(new URL(url.pathname.endsWith('/') ? '..' : '.', url));
  const registries = [
    redirect(PUBLIC_PYPI, [index]),
    allow('https://files.pythonhosted.org/'),
    ...all.flatMap((url) =>
      url.protocol === 'file:'
        ? [redirect(toVisible(url), [toFolderUrl(url)])]
        : [allow(toParent(url)), allow(url.origin)],
    ),
  ];
  const trusted = splitList(read('trusted-host'));
  const isTrusted = ({ host, hostname }: URL) => trusted.includes(host) || trusted.includes(hostname);
  const plain = all.filter(({ protocol }) => protocol === 'http:').map(({ host }) => host);
  const own = all.filter(({ href, protocol }) => href !== PUBLIC_PYPI && protocol !== 'file:');
  return denyUntilFixed(fix ?? (invalid && `pip's ${invalid} on the node to a valid URL`), {
    registries: registries.map((each) => ({
      ...each,
      caFile: expandHome(read('cert'), env),
      isUnverified: each.sources.some(isTrusted),
    })),
    logins: own
      .flatMap((url) => [Login.fromUrl(url), readLogin(url, { prefix: toParent(url) }, env)])
      .filter((each) => each !== undefined),
    env: {
      PIP_INDEX_URL: toVisible(index),
      PIP_EXTRA_INDEX_URL: extras.map(toVisible).join(' '),
      PIP_FIND_LINKS: links.map(toVisible).join(' '),
      PIP_TRUSTED_HOST: plain.join(' '),
    },
    hints: HINTS,
  });
}

/** An index may be a directory. */
function parseIndexes(text: string | undefined): URL[] {
  return splitList(text).flatMap((each) => parseUrls(each.startsWith('/') ? pathToFileURL(each).href : each));
}

/** Returns a reader for pip's options: from its variable, else from the user's files. An empty value does not count. */
function readSettings(env: Environment): { read(option: string): string | undefined; readonly fix?: string } {
  const [named, dir] = [env.PIP_CONFIG_FILE, findConfigDir(env)];
  const paths =
    named && existsSync(named)
      ? [named]
      : [env.HOME && join(env.HOME, '.pip/pip.conf'), dir && join(dir, 'pip/pip.conf')];
  const files = paths.map((path) => parsePipConf(readUserFile(path)));
  const values = new Map(files.flatMap((file) => [...file.values]));
  const invalidLine = files.find((file) => file.invalidLine !== undefined)?.invalidLine;
  return {
    read: (option) =>
      env[`PIP_${option.toUpperCase().replaceAll('-', '_')}`] ||
      values.get(`install.${option}`) ||
      values.get(`global.${option}`) ||
      undefined,
    fix: invalidLine === undefined ? undefined : `line ${invalidLine} of the node's pip.conf to valid syntax`,
  };
}
