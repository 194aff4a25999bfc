import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '#protocols/settings/text.ts';
import type { Environment } from '../../../../network/settings.ts';
import { Login, type LoginScope } from '../login.ts';
import type { RegistryAccess } from '../registry.ts';

/** Variables through which the files in the home directory are found. Some launchers set them for every program. */
const HOME_VARIABLES = /^(?:HOME|XDG_CONFIG_HOME|CARGO_HOME|npm_config_userconfig|NETRC|PIP_CONFIG_FILE|GOENV)$/i;

/** Returns an environment in which no settings file of the node's user is found. */
export function withoutUserFiles(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !HOME_VARIABLES.test(name)));
}

/** Reads a settings file of the node's user. One that is missing or unreadable is empty, as for package managers. */
export function readUserFile(dir: string | undefined, path = ''): string {
  try {
    return dir ? decodeText(readFileSync(join(dir, path))) : '';
  } catch {
    return '';
  }
}

export function findConfigDir({ XDG_CONFIG_HOME, HOME }: Environment): string | undefined {
  return XDG_CONFIG_HOME || (HOME && join(HOME, '.config'));
}

/** npm and pip expand a leading `~` in the path of a file. */
export function expandHome(path: string | undefined, { HOME }: Environment): string | undefined {
  return HOME && path?.startsWith('~/') ? join(HOME, path.slice(2)) : path;
}

/**
 * Allows no registry while a setting is invalid, because the public one may have other packages under private names.
 * @param fix follows "set", and quotes no value, which may be a secret; undefined if the settings are valid
 */
export function denyUntilFixed(fix: string | undefined, access: RegistryAccess): RegistryAccess {
  return fix === undefined ? access : { ...access, registries: [], logins: [], hints: { allow: fix, login: fix } };
}

/**
 * Returns the login in a registry's URL, else that for its host in `.netrc`. The `default` entry is ignored.
 * https://www.gnu.org/software/inetutils/manual/html_node/The-_002enetrc-file.html
 */
export function readLogin(url: URL, scope: LoginScope, env: Environment): Login | undefined {
  const text = env.NETRC ? readUserFile(env.NETRC) : readUserFile(env.HOME, '.netrc');
  const words = text.replaceAll(/^\s*#.*/gm, '').match(/"[^"]*"|\S+/g) ?? [];
  const entries: Map<string, string>[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === 'machine' || word === 'default') entries.push(new Map());
    if (word !== 'default') entries.at(-1)?.set(word, words.shift()?.replace(/^"(.*)"$/, '$1') ?? '');
  }
  const entry = entries.find((each) => [url.host, url.hostname].some((host) => each.get('machine') === host));
  return (
    Login.fromUrl(url, scope) ?? (entry && Login.basic(scope, entry.get('login') ?? '', entry.get('password') ?? ''))
  );
}
