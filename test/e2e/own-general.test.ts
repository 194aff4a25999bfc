import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { NODE, settledStory, testInstall } from './mesh.ts';

const NAME = 'billing-general';

describe('a custom general', () => {
  let dir: string;
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-own-'));
    const { command, args } = await releasedDaemon();
    await promisify(execFile)(command, [...args, 'generals', 'new', NAME, '--dir', join(dir, 'generals')], {
      cwd: dir,
    });
    await writeFile(join(dir, 'generals/architecture.md'), '---\ntitle: Our generals\n---\nNotes.\n');
    const made = await testInstall({
      overrides: {
        node: { generalsDir: join(dir, 'generals') },
        generals: [{ name: NAME, specialisations: ['billing'] }],
        routes: [{ match: { kind: 'pr_created' }, generals: [NAME] }],
        overlay: { tags: null },
        routing: { defaults: false },
      },
    });
    mesh = made.mesh;
    end = made.end;
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await end?.();
    await rm(dir, { recursive: true, force: true });
  });

  it('e2e / own general / notes beside it and a list without a value only cause warnings', async () => {
    const { concerns } = await mesh.status(NODE);
    assert.match(JSON.stringify(concerns), /overlay\.tags has no value/);
    assert.match(JSON.stringify(concerns), /architecture\.md is ignored/);
  });

  it('e2e / own general / the output of `generals new` works: the general is offered, gets events and answers them', async () => {
    const opened = exampleWebhooks().find(
      ({ event, payload }) => event === 'pull_request' && Object(payload).action === 'opened',
    ) as Webhook;
    const { delivery } = await postWebhook(mesh.url(NODE), mesh.secret, opened);
    const story = await settledStory(mesh, delivery, 60_000);
    assert.equal(story.settled?.outcome, 'done');
    assert.deepEqual(
      story.tasks.map(({ slot, state }) => [slot, state]),
      [[NAME, 'done']],
    );
  });
});
