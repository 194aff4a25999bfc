import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Environment } from '../../../network/settings.ts';
import { Login } from '../login.ts';
import { allow, parseUrls, type RegistryAccess, redirect, removeLogin, splitList, toFolderUrl } from '../registry.ts';
import { findConfigDir, parseIni, readLogin, readUserFile } from './user-files.ts';

const PUBLIC_PYPI = 'https://pypi.org/simple/';
const HINTS = {
  allow: 'PIP_INDEX_URL or PIP_EXTRA_INDEX_URL on the node',
  login: "the login in the node's ~/.netrc, or in the URL of the index",
};

/** https://pip.pypa.io/en/stable/topics/configuration/ */
export function readPythonAccess(env: Environment): RegistryAccess {
  const read = readSettings(env);
  const index = parseUrls(read('index-url'))[0] ?? new URL(PUBLIC_PYPI);
  const extras = parseUrls(read('extra-index-url'));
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
  return {
    registries: registries.map((each) => ({
      ...each,
      caFile: read('cert'),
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
  };
}

/** Returns a reader for pip's options: from its variable, else from the user's files. */
function readSettings(env: Environment): (option: string) => string | undefined {
  const texts = [
    readUserFile(env.HOME, '.pip/pip.conf'),
    readUserFile(findConfigDir(env), 'pip/pip.conf'),
    readUserFile(env.PIP_CONFIG_FILE),
  ];
  // An indented line continues a list.
  const file = parseIni(texts.join('\n').replaceAll(/\r?\n[ \t]+(?![\w-]+ *=)/g, ' '));
  return (option) =>
    env[`PIP_${option.toUpperCase().replaceAll('-', '_')}`] ||
    (file.get(`install.${option}`) ?? file.get(`global.${option}`));
}
