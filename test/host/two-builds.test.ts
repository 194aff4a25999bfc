import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { DevMesh } from '../../daemon/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/dev/plan.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { releasedDaemon } from '../../scripts/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/surface/daemon-of-release.ts';
import { RELEASES } from '../../scripts/surface/releases.ts';
import { exampleWebhooks, postWebhook, signatureOf, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';

const LAUNCHER = { command: process.execPath, args: [resolve(import.meta.dirname, '../surface/either-build.js')] };
/** Not a reviewer, because those look at each commit only once, whatever the event. */
const GENERAL = 'metrics-general';
const SETTLE_MS = 100_000;
/** Both daemons may have to be built first. */
const BUILD_MS = 400_000;
/** Cards then have a field that the releases do not know. */
const COMMIT = '1a2b3c4';

type Build = 'old' | 'new';

/** One example of every event that GitHub sends. */
const WEBHOOKS = [...new Map(exampleWebhooks().map((webhook) => [webhook.event, webhook])).values()];
/** An event whose body is too large for a record. */
const LARGE: Webhook = {
  event: 'issues',
  payload: {
    action: 'opened',
    issue: { number: 77, title: 'long', body: 'b'.repeat(300_000), user: { login: 'ann' } },
    repository: { full_name: 'acme/app' },
  },
};

function node(name: string, role: DevNode['role'], cluster: string, generals: readonly string[] = []): DevNode {
  return { name, role, cluster, region: 'test', generals, preferredPort: 0 };
}

const MESHES = RELEASES.flatMap((release) => [
  { release, aggregator: 'old', orchestrator: 'new' } as const,
  { release, aggregator: 'new', orchestrator: 'old' } as const,
]);

for (const { release, aggregator, orchestrator } of MESHES) {
  describe(`${release} and this build: a mesh with an aggregator of the ${aggregator} build, an orchestrator of the ${orchestrator} one, and a general of each`, () => {
    const builds = new Map<string, Build>([
      ['aggregator', aggregator],
      ['orchestrator', orchestrator],
      ['old-general', 'old'],
      ['new-general', 'new'],
    ]);
    let mesh: DevMesh;
    let dir: string;
    let files: Readonly<Record<Build, string>>;
    let told: readonly ExplainView[];

    before(
      async () => {
        const [old, now] = [await daemonOfRelease(release), await releasedDaemon(COMMIT)];
        files = { old: old.args[0] ?? '', new: now.args[0] ?? '' };
        dir = await mkdtemp(join(tmpdir(), 'mindmesh-two-builds-'));
        mesh = await DevMesh.prepare({
          dir,
          preferPorts: false,
          launcher: LAUNCHER,
          // Both generals process each broadcast event, each in a cluster named after its build.
          nodes: [
            ...[node('aggregator', 'aggregator', 'old'), node('orchestrator', 'orchestrator', 'old')],
            ...[node('old-general', 'general', 'old', [GENERAL]), node('new-general', 'general', 'new', [GENERAL])],
          ],
          env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' },
          overrides: {
            routing: { defaults: false },
            routes: [{ name: 'all', generals: [GENERAL], strategy: 'broadcast' }],
            // The first release does not have this setting.
            effects: { offline: undefined },
          },
        });
        if (aggregator === 'new') await serveGitea(nodeFilePaths(mesh.node('aggregator').dir).config);
        for (const { name } of mesh.nodes) start(name);
        await mesh.waitUntilReady();
      },
      { timeout: BUILD_MS },
    );
    after(async () => {
      await mesh?.stop();
      await rm(dir, { recursive: true, force: true });
    });

    it('host / two builds / both generals process every event once, and every node reports the same', async () => {
      told = await tellAll(await send(WEBHOOKS));
      assert.ok(told.length > 40, `only ${told.length} events`);
    });

    it('host / two builds / a body that is too large for a record can be fetched from the other build', async () => {
      const [id = ''] = await send([LARGE]);
      await tellAll([id]);
      for (const name of builds.keys()) {
        const body: unknown = JSON.parse(await mesh.client(name).eventBody(id));
        assert.partialDeepStrictEqual(body, LARGE.payload, name);
      }
    });

    if (aggregator === 'new') {
      it('host / two builds / old nodes read an event of Gitea', async () => {
        const repository = { id: 1, full_name: 'acme/app', html_url: 'https://git.example.com/acme/app' };
        const body = JSON.stringify({ action: 'opened', issue: { number: 1, user: { login: 'ann' } }, repository });
        const headers = {
          'content-type': 'application/json',
          'x-gitea-event': 'issues',
          'x-gitea-delivery': '1',
          'x-gitea-signature': signatureOf(mesh.secret, body),
        };
        await fetch(`${mesh.url('aggregator')}/webhook/gitea`, { method: 'POST', headers, body });
        const [story] = await tellAll(['gitea:1']);
        assert.equal(story?.subject, 'git.example.com/acme/app#1');
      });
    }

    it('host / two builds / old nodes continue where they were after a restart with the new build', async () => {
      const old = [...builds].filter(([, build]) => build === 'old').map(([name]) => name);
      const children = old.map((name) => mesh.child(name));
      for (const child of children) child?.signal('SIGTERM');
      await Promise.all(children.map((child) => child?.exited));
      for (const name of old) {
        builds.set(name, 'new');
        start(name);
      }
      await mesh.waitUntilReady();
      const ids = told.map(({ eventId }) => eventId);
      assert.deepEqual((await tellAll(ids)).map(factsOf), told.map(factsOf));
      await tellAll(await send(WEBHOOKS.slice(0, 5)));
    });

    function start(name: string): void {
      mesh.start(name, { MINDMESH_BUILD: files[builds.get(name) ?? 'new'] });
    }

    /** @returns the accepted events */
    async function send(webhooks: readonly Webhook[]): Promise<string[]> {
      const sent = webhooks.map(async ({ event, payload }) => {
        const delivery = randomUUID();
        // The same body again would be a duplicate.
        const fresh = { event, payload: { ...Object(payload), sent_as: delivery } };
        const { status } = await postWebhook(mesh.url('aggregator'), mesh.secret, fresh, delivery);
        return status === 202 ? [buildEventId('github', delivery)] : [];
      });
      return (await Promise.all(sent)).flat();
    }

    /** Returns their stories once they have ended, which must be equal at every node. */
    async function tellAll(ids: readonly string[]): Promise<readonly ExplainView[]> {
      const all = await Promise.all(mesh.nodes.map(({ name }) => storiesAt(name, ids)));
      const [stories = []] = all;
      for (const [i, { name }] of mesh.nodes.entries()) {
        assert.deepEqual(all[i]?.map(factsOf), stories.map(factsOf), name);
        assert.equal((await mesh.status(name)).log.unreadable, 0, name);
      }
      for (const { kind, tasks } of stories) {
        const ends = tasks.map(({ slot, state, attempts }) => `${slot} ${state} ${attempts.length}`);
        assert.deepEqual(ends.sort(), [`${GENERAL}@new done 1`, `${GENERAL}@old done 1`], kind);
      }
      return stories;
    }

    async function storiesAt(name: string, ids: readonly string[]): Promise<ExplainView[]> {
      const client = mesh.client(name);
      const ask = async () => {
        const stories = await Promise.all(ids.map((id) => client.explain(id)));
        // The end of an event may arrive before its results, which are in other logs.
        const isOver = ({ settled, tasks }: ExplainView) =>
          settled && tasks.every(({ doneAt }) => doneAt !== undefined);
        return stories.every(isOver) ? stories : undefined;
      };
      return waitFor(`all to be settled for ${name}`, ask, SETTLE_MS);
    }
  });
}

/** For one node, because the releases refuse the key. */
async function serveGitea(configFile: string): Promise<void> {
  const config = parse(await readFile(configFile, 'utf8'));
  config.ingest.gitea = { secrets: config.ingest.github.secrets };
  await writeFile(configFile, JSON.stringify(config));
}

/** Removes what only the queried node knows, and what a release does not read. */
function factsOf({ owner: _, reviewedFor: _new, settled, tasks, ...story }: ExplainView): object {
  return {
    ...story,
    settled: settled && { at: settled.at, outcome: settled.outcome },
    tasks: tasks.map(({ doneBy: _by, ...task }) => ({ ...task, offers: [], result: knownOf(task.result) })),
  };
}

function knownOf(result: ExplainView['tasks'][number]['result']): object | undefined {
  if (result === undefined) return undefined;
  const { review: _review, leftOut: _leftOut, notes: _notes, ...known } = result;
  return known;
}
