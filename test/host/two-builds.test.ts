import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { parse } from 'yaml';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths, type PlannedNode } from '../../daemon/commands/dev/plan.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { exampleWebhooks, postWebhook, signatureOf, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Build, PATIENT, prepareTwoBuilds, type TwoBuilds } from './two-builds.ts';

/** Not a reviewer, because those look at each commit only once, whatever the event. */
const GENERAL = 'metrics-general';
const SETTLE_MS = 100_000;

const BUILDS = ['old', 'new'] as const;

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

/** Each node is named after its build, and is also a general in a cluster of that name. */
function node(build: Build, role: DevNode['role']): DevNode {
  return { name: build, role, cluster: build, region: 'test', generals: [], preferredPort: 0 };
}

const MESHES = [
  { aggregator: 'old', orchestrator: 'new' },
  { aggregator: 'new', orchestrator: 'old' },
] as const;

// The upgrade of such a node is in upgrade.test.ts.
for (const { aggregator, orchestrator } of MESHES) {
  describe(`${NEWEST_RELEASE} and this build: an aggregator of the ${aggregator} build, an orchestrator of the ${orchestrator} one, and a general of each`, () => {
    let mesh: DevMesh;
    let builds: TwoBuilds;

    before(async () => {
      builds = await prepareTwoBuilds(NEWEST_RELEASE, {
        nodes: [node(aggregator, 'aggregator'), node(orchestrator, 'orchestrator')],
        overrides: {
          http: { general: { port: 0 } },
          generals: [GENERAL],
          routing: { defaults: false },
          routes: [{ name: 'all', generals: [GENERAL], strategy: 'broadcast' }],
        },
      });
      mesh = builds.mesh;
      for (const each of mesh.nodes) await completeConfig(each);
      await builds.startAll('old');
    }, PATIENT);
    after(() => builds?.end());

    it('host / two builds / both generals process every event once, and every node reports the same', async () => {
      const told = await tellAll(await send(WEBHOOKS));
      assert.ok(told.length > 40, `only ${told.length} events`);
    });

    it('host / two builds / a body that is too large for a record can be fetched from the other build', async () => {
      const [id = ''] = await send([LARGE]);
      await tellAll([id]);
      for (const name of BUILDS) {
        const body: unknown = JSON.parse(await mesh.client(name).eventBody(id));
        assert.partialDeepStrictEqual(body, LARGE.payload, name);
      }
    });

    it('host / two builds / both builds read an event of Gitea', async () => {
      const repository = { id: 1, full_name: 'acme/app', html_url: 'https://git.example.com/acme/app' };
      const body = JSON.stringify({ action: 'opened', issue: { number: 1, user: { login: 'ann' } }, repository });
      const headers = {
        'content-type': 'application/json',
        'x-gitea-event': 'issues',
        'x-gitea-delivery': '1',
        'x-gitea-signature': signatureOf(mesh.secret, body),
      };
      await fetch(`${mesh.url(aggregator)}/webhook/gitea`, { method: 'POST', headers, body });
      const [story] = await tellAll(['gitea:1']);
      assert.equal(story?.subject, 'git.example.com/acme/app#1');
    });

    /** @returns the accepted events */
    async function send(webhooks: readonly Webhook[]): Promise<string[]> {
      const sent = webhooks.map(async ({ event, payload }) => {
        const delivery = randomUUID();
        // The same body again would be a duplicate.
        const fresh = { event, payload: { ...Object(payload), sent_as: delivery } };
        const { status } = await postWebhook(mesh.url(aggregator), mesh.secret, fresh, delivery);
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

/** Adds the role of a general, and Gitea's webhook to the aggregator. */
async function completeConfig({ role, dir }: PlannedNode): Promise<void> {
  const { config: file } = nodeFilePaths(dir);
  const config = parse(await readFile(file, 'utf8'));
  config.node.roles.push('general');
  if (role === 'aggregator') config.ingest.gitea = { secrets: config.ingest.github.secrets };
  await writeFile(file, JSON.stringify(config));
}

/** Removes what only the queried node knows. */
function factsOf({ owner: _owner, tasks, ...story }: ExplainView): object {
  return { ...story, tasks: tasks.map((task) => ({ ...task, offers: [] })) };
}
