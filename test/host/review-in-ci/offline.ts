import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { fetchBuildPackages } from '../../../scripts/rigs/ci-runners/install.ts';
import { startRig } from '../../e2e/review-command/rig.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { needTool } from '../need.ts';
import { newcomer } from '../newcomer.ts';

export type Variables = Readonly<Record<string, string>>;

const CHILD = join(import.meta.dirname, 'offline-child.ts');

/**
 * A checkout, a scripted model, and a shell with the system's Node. The shell has no network: it reaches the model and
 * the given servers only, and npm installs from its cache.
 */
export async function startOfflineRig(t: TestContext, mind?: Mind, urls: readonly string[] = []) {
  needTool('bwrap');
  const rig = await startRig(t, mind);
  const sockets = mkdtempSync(join(tmpdir(), 'mm-ports-'));
  t.after(() => rmSync(sockets, { recursive: true }));
  for (const { port } of [rig.server.url, ...urls].map((url) => new URL(url))) {
    const server = createServer((client) => pipeline(client, connect(Number(port), '127.0.0.1'), client, () => {}));
    await once(server.listen(join(sockets, port)), 'listening');
    t.after(() => void server.close());
  }
  const cache = join(rig.home, 'cache');
  const base = {
    ...newcomer(rig.home).env,
    ...{ XDG_CACHE_HOME: cache, GIT_CONFIG_GLOBAL: '/dev/null' },
    ...{ npm_config_offline: 'true', npm_config_cache: await fetchBuildPackages() },
    ...{ OPENAI_BASE_URL: rig.server.url, no_proxy: '127.0.0.1', NO_PROXY: '127.0.0.1' },
  };
  const shell = async (script: string, variables: Variables) => {
    const alone = [
      '--dev-bind',
      '/',
      '/',
      '--unshare-net',
      '--die-with-parent',
      '--',
      process.execPath,
      CHILD,
      sockets,
    ];
    const child = spawn('bwrap', [...alone, 'bash', '--noprofile', '--norc', '-eo', 'pipefail', '-c', script], {
      cwd: rig.root,
      env: { ...base, ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
      signal: t.signal,
    });
    const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return { code: Number(code), out, err };
  };
  return {
    ...rig,
    key: { OPENAI_API_KEY: rig.env.OPENAI_API_KEY },
    /** With these variables a build fails, because npm's cache is empty. */
    withoutPackages: { npm_config_cache: join(rig.home, 'no-packages') },
    /** The next job finds nothing of earlier ones, except in the CI's cache. */
    replaceMachine: () => rmSync(cache, { recursive: true }),
    shell,
  };
}

/** Returns `FLAG 'NAME=VALUE'` for each variable, quoted for the shell. */
export function toFlags(flag: string, variables: Variables): string {
  return Object.entries(variables)
    .map(([name, value]) => `${flag} '${`${name}=${value}`.replaceAll("'", "'\\''")}'`)
    .join(' ');
}
