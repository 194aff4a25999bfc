import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { installRegistry } from '../../scripts/build/packages/programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { runTool } from './need.ts';

export const REGISTRY_USER = 'ada';
export const REGISTRY_PASSWORD = 'only-for-tests';
/** The registry accepts only bcrypt: `htpasswd -nB ada`. */
const PASSWORD_HASH = '$2b$04$IRG72kZqXFKaoM.EuOzPVuMpPRIHah2HeSCTQlox5JKDbS.JoMAR2';

export interface Registry {
  readonly address: string;
  /** Path of its self-signed certificate. */
  readonly certificate: string;
  stop(): Promise<void>;
}

/**
 * Starts an image registry with TLS and a password.
 * @param dir an empty folder
 * @param host the IPv4 address to listen on
 */
export async function startRegistry(dir: string, host = '127.0.0.1'): Promise<Registry> {
  const program = await installRegistry();
  const certificate = join(dir, 'tls.crt');
  const key = join(dir, 'tls.key');
  const subject = ['-subj', '/CN=registry', '-addext', `subjectAltName=IP:${host}`];
  runTool('openssl', ['req', '-x509', '-newkey', 'ed25519', '-nodes', ...subject, '-keyout', key, '-out', certificate]);
  writeFileSync(join(dir, 'htpasswd'), `${REGISTRY_USER}:${PASSWORD_HASH}\n`);
  const address = `${host}:${await pickPort()}`;
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: join(dir, 'storage') } },
    http: { addr: address, tls: { certificate, key } },
    auth: { htpasswd: { realm: 'test', path: join(dir, 'htpasswd') } },
  };
  writeFileSync(join(dir, 'registry.yml'), JSON.stringify(config));
  const child = spawn(program, ['serve', join(dir, 'registry.yml')], { env: {}, stdio: 'ignore' });
  const ended = once(child, 'exit');
  // Go answers plain HTTP on a TLS port with 400.
  await waitFor('the registry', async () => (await fetch(`http://${address}/`)).status === 400);
  return {
    address,
    certificate,
    stop: async () => {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
