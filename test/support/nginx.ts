import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadSelfSignedCertificate } from '../../daemon/web/http/self-signed.ts';
import { unpackedPackages } from '../../scripts/rigs/unpack-packages.ts';
import { waitFor } from './wait-for.ts';

export interface Site {
  /** Directives of its `server` block. */
  readonly directives: string;
  readonly isTls?: boolean;
}

/** Starts an nginx on 127.0.0.1 that ends with the test. Returns the port of the site. */
export async function startNginx(t: TestContext, { directives, isTls = false }: Site): Promise<number> {
  // An installed nginx would take port 80, also in the machines that other tests derive from this one.
  const nginx = join(await unpackedPackages('nginx', ['nginx']), 'usr/sbin/nginx');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-nginx-'));
  const port = await pickPort();
  if (isTls) await loadSelfSignedCertificate(join(dir, 'tls.pem'));
  const tls = isTls ? 'ssl; ssl_certificate tls.pem; ssl_certificate_key tls.pem' : '';
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  await writeFile(
    join(dir, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; events {}
     http { access_log off; ${folders.join(' ')} server { listen 127.0.0.1:${port} ${tls}; ${directives} } }`,
  );
  const child = spawn(nginx, ['-p', dir, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await ended;
    await rm(dir, { recursive: true });
  });
  // It writes the file once it listens.
  await waitFor('nginx', () => existsSync(join(dir, 'nginx.pid')));
  return port;
}
