import { parseEnv } from 'node:util';
import type { Environment } from '../../../../network/settings.ts';
import { removeLogin } from '../login.ts';
import { parseUrls, type RegistryAccess, redirect, splitList } from '../registry.ts';
import { findConfigDir, readLogin, readUserFile } from './user-files.ts';

const PUBLIC_GO = 'https://proxy.golang.org/';
const HINTS = {
  allow: 'GOPROXY on the node',
  login: "the login in the node's ~/.netrc, or in the URL in GOPROXY",
};

/** Only module proxies are contacted, never the modules' own repositories. https://go.dev/ref/mod#module-proxy */
export function readGoAccess(env: Environment): RegistryAccess {
  // `go env -w` writes this file.
  const file = parseEnv(env.GOENV ? readUserFile(env.GOENV) : readUserFile(findConfigDir(env), 'go/env'));
  const read = (name: string) => env[name] || file[name];
  const [key = 'sum.golang.org', address] = splitList(read('GOSUMDB'));
  // go never uses a proxy for a loopback address, so the database is addressed by its name.
  const database = `https://${key.split('+')[0]}/`;
  const checksums = key === 'off' ? [] : parseUrls(address ?? database);
  const proxies = parseUrls((read('GOPROXY') || PUBLIC_GO).replaceAll(/[,|]/g, ' '));
  return {
    registries: [redirect(PUBLIC_GO, proxies), ...checksums.map((url) => redirect(database, [url]))],
    logins: [...proxies, ...checksums].flatMap((url) => readLogin(url, { prefix: removeLogin(url) }, env) ?? []),
    env: {
      GOPROXY: PUBLIC_GO,
      GONOPROXY: 'none',
      GOVCS: '*:off',
      GOSUMDB: checksums.length === 0 ? key : `${key} ${database}`,
      GONOSUMDB: read('GONOSUMDB') ?? read('GOPRIVATE') ?? '',
    },
    hints: HINTS,
  };
}
