import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { ONE_OF_EACH, settledStory } from '../e2e/mesh.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { onTmpfs } from './tmpfs.ts';

const MIB = 2 ** 20;
const RESERVE = 24 * MIB;
const BALLAST = 8 * MIB;
/** Space for three stores, three ballast files, their reserves, and the work itself. */
const DISK = 'size=192m';
const NODES = ONE_OF_EACH.map(({ name }) => name);
const ISSUE = exampleWebhooks().find(({ event }) => event === 'issues');

/** A mesh whose nodes share one small disk with another program that fills it. */
class Crowd {
  readonly mesh: DevMesh;
  readonly acknowledged: string[] = [];
  readonly #dir: string;

  constructor(mesh: DevMesh, dir: string) {
    this.mesh = mesh;
    this.#dir = dir;
  }

  async post(delivery: string = randomUUID()) {
    const webhook = { event: 'issues', payload: { ...Object(ISSUE?.payload), sent_as: delivery } };
    const answer = await postWebhook(this.mesh.url('aggregator'), this.mesh.secret, webhook, delivery);
    if (answer.status === 202) this.acknowledged.push(delivery);
    return answer;
  }

  async free(): Promise<number> {
    const { bavail, bsize } = await statfs(this.#dir);
    return bavail * bsize;
  }

  /** Fills the disk until this much space is left. */
  async fillTo(bytes: number): Promise<void> {
    for (let free = await this.free(); free > bytes; free = await this.free()) {
      const chunk = Buffer.alloc(Math.min(MIB, free - bytes));
      const hasRoom = await appendFile(join(this.#dir, 'filler'), chunk).then(
        () => true,
        () => false,
      );
      if (!hasRoom) return;
    }
  }

  async clear(): Promise<void> {
    await rm(join(this.#dir, 'filler'), { force: true });
  }

  ballasts(): number {
    return NODES.filter((name) => existsSync(join(nodeFilePaths(this.mesh.node(name).dir).data, 'ballast'))).length;
  }

  /** Restarts nodes that have ended, and returns whether all are ready. */
  async areAllBack(): Promise<boolean> {
    for (const name of NODES) if (this.mesh.child(name) === undefined) this.mesh.start(name);
    const statuses = await Promise.all(NODES.map((name) => this.mesh.status(name)));
    return statuses.every(({ ready, peers }) => ready && peers.ready === NODES.length - 1);
  }

  async concerns(name: string): Promise<string> {
    return (await this.mesh.status(name)).concerns.map(({ problem }) => problem).join('\n');
  }
}

describe('a disk that fills while a mesh works', () => {
  async function onSmallDisk(ballast: number, body: (crowd: Crowd) => Promise<void>): Promise<void> {
    await onTmpfs(DISK, async (dir) => {
      const mesh = await DevMesh.prepare({
        dir,
        nodes: ONE_OF_EACH,
        preferPorts: false,
        launcher: await releasedDaemon(),
        overrides: { node: { ballast }, ingest: { minFreeBytes: RESERVE } },
        env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '', LOG_LEVEL: 'info' },
      });
      try {
        mesh.startAll();
        await mesh.waitUntilReady();
        await body(new Crowd(mesh, dir));
      } finally {
        await mesh.stop();
      }
    });
  }

  test('host / nearly full / no new offers, then 503, then the ballast is released; acknowledged events are finished, and everything continues once there is space', {
    timeout: 240_000,
  }, async () => {
    await onSmallDisk(BALLAST, async (crowd) => {
      const { mesh } = crowd;
      await waitFor('ballasts', () => crowd.ballasts() === NODES.length);
      for (let i = 0; i < 20; i++) assert.equal((await crowd.post()).status, 202);

      await crowd.fillTo(RESERVE * 1.15);
      await waitFor('the orchestrator to hold back', async () =>
        /dispatches no new tasks$/m.test(await crowd.concerns('orchestrator')),
      );
      const waiting = randomUUID();
      assert.equal((await crowd.post(waiting)).status, 202, 'ingest goes on');

      await crowd.fillTo(RESERVE * 0.8);
      const refused = await waitFor('ingest to close', async () => {
        const answer = await crowd.post();
        return answer.status === 503 ? answer : undefined;
      });
      assert.equal(refused.retryAfter, '5');
      assert.equal(Object(refused.body).code, 'overloaded');
      assert.match(await crowd.concerns('aggregator'), /webhooks get HTTP 503/);

      // The other program takes released space until no ballast is left.
      await waitFor('the ballasts to be given up', async () => {
        await crowd.fillTo(BALLAST / 2);
        return crowd.ballasts() === 0;
      });
      for (const name of NODES) assert.ok(mesh.child(name), `${name} goes on`);

      await crowd.clear();
      await waitFor('ingest to open', async () => (await crowd.post()).status === 202);
      for (const delivery of crowd.acknowledged) {
        assert.equal((await settledStory(mesh, delivery, 120_000)).settled?.outcome, 'done', delivery);
      }
      assert.ok(crowd.acknowledged.includes(waiting));
      await waitFor('new ballasts', () => crowd.ballasts() === NODES.length);
    });
  });

  test('host / full / a node killed on a full disk can restart because of its ballast, and has everything it acknowledged (L8)', {
    timeout: 240_000,
  }, async () => {
    await onSmallDisk(BALLAST, async (crowd) => {
      const { mesh } = crowd;
      await waitFor('ballasts', () => crowd.ballasts() === NODES.length);
      for (let i = 0; i < 20; i++) assert.equal((await crowd.post()).status, 202);
      const children = NODES.map((name) => mesh.child(name));
      for (const child of children) child?.signal('SIGKILL');
      await Promise.all(children.map((child) => child?.exited));
      await crowd.fillTo(0);
      mesh.startAll();
      await mesh.waitUntilReady();
      assert.ok(crowd.ballasts() < NODES.length);
      assert.equal((await crowd.post()).status, 503);
      for (const delivery of crowd.acknowledged) {
        const id = buildEventId('github', delivery);
        assert.equal((await mesh.client('aggregator').explain(id)).eventId, id);
      }
      await crowd.clear();
      for (const delivery of crowd.acknowledged) {
        assert.equal((await settledStory(mesh, delivery, 120_000)).settled?.outcome, 'done', delivery);
      }
    });
  });

  test('host / full / the disk fills faster than it is checked: ended nodes restart, and no acknowledged event is lost', {
    timeout: 240_000,
  }, async () => {
    await onSmallDisk(BALLAST, async (crowd) => {
      const { mesh } = crowd;
      await waitFor('ballasts', () => crowd.ballasts() === NODES.length);
      let sending = true;
      const statuses = new Set<number | string>();
      const sender = (async () => {
        while (sending) {
          const answer = await crowd.post().catch(() => undefined);
          statuses.add(answer?.status ?? 'none');
        }
      })();
      await waitFor('events to flow', () => crowd.acknowledged.length > 20);
      // Takes released space at once.
      for (let i = 0; i < 20; i++) await crowd.fillTo(0);
      await waitFor('the sender to be refused', () => statuses.has(503) || statuses.has('none'));
      sending = false;
      await sender;
      await crowd.clear();
      await waitFor('all to be back', () => crowd.areAllBack(), 60_000);
      for (const delivery of crowd.acknowledged) {
        assert.equal((await settledStory(mesh, delivery, 120_000)).settled?.outcome, 'done', delivery);
      }
    });
  });
});
