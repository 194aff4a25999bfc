import { join } from 'node:path';
import { stringify } from 'smol-toml';
import { asObject } from '#lib/json.ts';
import { parseToml } from '#lib/toml.ts';
import type { Environment } from '../../../../network/settings.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import { Login, removeLogin, TOKEN_PLACEHOLDER } from '../login.ts';
import { allow, parseUrls, type RegistryAccess } from '../registry.ts';
import { readUserFile } from './user-files.ts';

const PUBLIC_URLS = ['https://index.crates.io/', 'https://static.crates.io/'];
const CRATE_PATH = /\/download$|\.crate$/;
const HINTS = {
  allow: 'CARGO_REGISTRIES_NAME_INDEX on the node to a sparse+https URL',
  login: "CARGO_REGISTRIES_NAME_TOKEN on the node, or the token in the node's ~/.cargo/credentials.toml",
};

/** Only sparse registries: a git index cannot be read with downloads. https://doc.rust-lang.org/cargo/reference/registries.html */
export function readCargoAccess(env: Environment): RegistryAccess {
  const own = listRegistries(env);
  // Cargo does not download from a registry that requires a login unless it has a token itself.
  const settings = own.map(({ name, index }) => [
    name,
    { index: `sparse+${removeLogin(index)}`, token: TOKEN_PLACEHOLDER, 'credential-provider': 'cargo:token' },
  ]);
  return {
    registries: [...PUBLIC_URLS, ...own.map(({ index }) => index.origin)].map(allow),
    logins: own.flatMap(({ index, token }) => {
      // A registry keeps its crates beside its index.
      const scopes = [{ prefix: removeLogin(index) }, { prefix: removeLogin(new URL('..', index)), paths: CRATE_PATH }];
      return scopes.flatMap((scope) => (token === undefined ? [] : new Login(scope, token)));
    }),
    env: {},
    files:
      own.length === 0
        ? {}
        : { [`${PACKAGES_DIR}/cargo/config.toml`]: stringify({ registries: Object.fromEntries(settings) }) },
    hints: HINTS,
  };
}

function listRegistries(env: Environment) {
  const home = env.CARGO_HOME || (env.HOME && join(env.HOME, '.cargo'));
  const files = ['credentials.toml', 'config.toml'].map((name) =>
    asObject(parseToml(readUserFile(home, name)).registries),
  );
  // An underscore in a variable may also stand for a dash.
  const inVariables = Object.keys(env)
    .flatMap((name) => /^CARGO_REGISTRIES_(\w+)_INDEX$/.exec(name)?.[1]?.toLowerCase() ?? [])
    .flatMap((name) => [name, name.replaceAll('_', '-')]);
  return [...new Set([...files.flatMap(Object.keys), ...inVariables])].flatMap((name) => {
    const read = (key: string) =>
      [
        env[`CARGO_REGISTRIES_${name}_${key}`.toUpperCase().replaceAll('-', '_')],
        ...files.map((file) => asObject(file[name])[key]),
      ].find((value) => typeof value === 'string');
    const [index] = parseUrls(/^sparse\+(http.*)/.exec(read('index') ?? '')?.[1]);
    return index === undefined || PUBLIC_URLS.includes(index.href) ? [] : [{ name, index, token: read('token') }];
  });
}
