import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { waitFor } from './wait-for.ts';

export interface SshServer {
  /** `ssh://user@host:port`; paths are those of this machine. */
  readonly url: string;
  /** The key that grants access. */
  readonly privateKey: string;
  close(): Promise<void>;
}

/** Starts OpenSSH's server on a free port for one key, with its files in an empty folder. */
export async function startSshServer(dir: string, host = '127.0.0.1'): Promise<SshServer> {
  mkdirSync(dir, { recursive: true });
  for (const name of ['host', 'client'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(dir, name)]);
  const port = await pickPort();
  const options = {
    ListenAddress: `${host}:${port}`,
    HostKey: join(dir, 'host'),
    AuthorizedKeysFile: join(dir, 'client.pub'),

    PidFile: 'none',
    StrictModes: 'no',
    UsePAM: 'no',
    PasswordAuthentication: 'no',
    PermitRootLogin: 'prohibit-password',
  };
  // This folder is missing if the machine's own server never ran.
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true });
  const args = [
    '-D',
    '-e',
    '-f',
    '/dev/null',
    ...Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]),
  ];
  const child = spawn('/usr/sbin/sshd', args, { stdio: ['ignore', 'ignore', 'pipe'] });
  const log: string[] = [];
  child.stderr.on('data', (text) => log.push(String(text)));
  await waitFor('sshd to listen', () => {
    if (child.exitCode !== null) throw new Error(`sshd ended with ${child.exitCode}: ${log.join('')}`);
    return log.join('').includes('Server listening');
  });
  const ended = new Promise<void>((done) => child.once('exit', () => done()));
  return {
    url: `ssh://${userInfo().username}@${host}:${port}`,
    privateKey: readFileSync(join(dir, 'client'), 'utf8'),
    close: async () => {
      child.kill();
      await ended;
    },
  };
}
