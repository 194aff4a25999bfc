import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { MINUTE_MS } from '../../protocols/time.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { awaitCancellations, startWaitingPartners } from '../e2e/waiting-partners.ts';
import { waitFor } from '../support/wait-for.ts';
import { PATIENT } from './two-builds.ts';

for (const remover of ['this build', 'the release']) {
  test(
    `host / two builds / the tasks of both partners end when ${remover} removes the other (W7)`,
    PATIENT,
    async (t) => {
      const { command, args } = await daemonOfRelease(NEWEST_RELEASE);
      await using cleanup = new AsyncDisposableStack();
      const [current, released] = await startWaitingPartners(t, async (node) => {
        const env = { PATH: process.env.PATH, XDG_RUNTIME_DIR: node.dir };
        const child = spawn(command, [...args, 'run'], { cwd: node.dir, env, stdio: 'inherit' });
        const exited = once(child, 'exit');
        cleanup.defer(async () => {
          child.kill();
          await exited;
        });
        await waitFor('the release to start', () => node.json('partners'), MINUTE_MS);
      });
      await (remover === 'this build' ? current : released).write('orgs.yaml', 'orgs: {}');
      for (const node of [current, released]) await awaitCancellations(node);
    },
  );
}
