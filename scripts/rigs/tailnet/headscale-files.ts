import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';

/** Address of the server in the network between the machines. */
export const HUB_ADDRESS = '10.77.0.1';
export const SERVER_URL = `http://${HUB_ADDRESS}:8080`;

const DEPLOY = join(import.meta.dirname, '../../../deploy/headscale');

/** Returns the files of deploy/headscale by name, changed only where they need a public name or root's directories. */
export function headscaleFiles(dir: string): Record<string, string> {
  const config = parse(readFileSync(join(DEPLOY, 'config.yaml'), 'utf8'));
  const { server } = config.derp;
  const changed = {
    ...config,
    server_url: SERVER_URL,
    listen_addr: `${HUB_ADDRESS}:8080`,
    tls_letsencrypt_hostname: '',
    noise: { private_key_path: join(dir, 'noise.key') },
    database: { ...config.database, sqlite: { ...config.database.sqlite, path: join(dir, 'db.sqlite') } },
    policy: { ...config.policy, path: join(dir, 'policy.hujson') },
    derp: {
      ...config.derp,
      server: {
        ...server,
        stun_listen_addr: `${HUB_ADDRESS}:3478`,
        private_key_path: join(dir, 'relay.key'),
        ipv4: HUB_ADDRESS,
      },
    },
    unix_socket: join(dir, 'headscale.sock'),
  };
  return { 'config.yaml': stringify(changed), 'policy.hujson': readFileSync(join(DEPLOY, 'policy.hujson'), 'utf8') };
}
