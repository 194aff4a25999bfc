import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SettingsChecks } from '../../../../../agents/context/settings/settings-checks.ts';
import type { CheckBody } from '../../../../../protocols/effects/effect-bodies.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import { assembleEffects } from '../../../../../roles/effects/assemble.ts';
import { rendezvousOrder } from '../../../../../roles/policy/rendezvous.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { meshEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { countingMeter } from '../../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import * as records from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const HEAD = 'b'.repeat(40);
const FILE = '.mindmesh.yaml';
const changed: ChangedFile = { path: FILE, status: 'modified', additions: 1, deletions: 0 };

function pushEvent(modified: readonly string[], push: object = {}): MeshEvent {
  const commit = { id: HEAD, message: '', author: '', added: [], removed: [], modified: [...modified] };
  return meshEvent({
    kind: 'commit_graph',
    type: 'com.github.push',
    data: {
      push: {
        ref: 'refs/heads/next',
        before: 'a'.repeat(40),
        after: HEAD,
        forced: false,
        created: false,
        deleted: false,
        commitCount: 1,
        commits: [commit],
        url: '',
        ...push,
      },
    },
  });
}

const opened = (fields: Partial<MeshEvent> = {}) =>
  pullRequestEvent({}, { type: 'com.github.pull_request.opened', ...fields });

interface Told {
  readonly events: readonly MeshEvent[];
  readonly text?: string;
  readonly files?: readonly ChangedFile[];
  /** What others have written already. */
  readonly world?: OutsideWorld;
}

/** A node beside another live general, after it has heard of events of one repository. */
async function told({ events, text, files = [changed], world = new OutsideWorld() }: Told) {
  const { peer, replica: journal, disk: tables, runtime } = await startedNode('me');
  const other = memberOf('other', { roles: ['general'], asksGitHub: true, writes: ['check-run'] });
  const members = [{ ...other, peer }, other];
  const adapters = { 'check-run': world.adapter() };
  const { service } = assembleEffects({ self: peer }, { adapters, journal, tables, runtime, meter: countingMeter() });
  const forge = new MemoryForge({ ...(text !== undefined && { files: { [FILE]: text } }), changed: files });
  const roster = { members: () => members, onChange: () => {} };
  const parts = {
    journal,
    tables,
    roster,
    service,
    forge,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    runtime,
    redact: maskSecrets,
  };
  const checks = new SettingsChecks({ self: peer }, parts);
  const position = rendezvousOrder(
    HEAD,
    members.map((each) => each.peer),
  ).indexOf(peer);
  const turn = () => runtime.advance(20_000 * position + 1);
  for (const [at, event] of events.entries()) {
    const record = records.eventRecord(at + 1);
    await journal.append({ ...record, at: runtime.wall(), event: { ...event, id: record.event.id } });
  }
  await turn();
  return { world, forge, checks, parts, peer, turn, body: world.items[0]?.body as CheckBody | undefined };
}

test('general / settings checks / valid settings get one check for a pull request and its push', async () => {
  const { world, body, parts, peer, turn } = await told({
    events: [pushEvent([FILE]), opened()],
    text: 'reviews: off',
  });
  assert.equal(world.writes, 1);
  assert.deepEqual(
    [body?.name, body?.conclusion, body?.title],
    ['mindmesh settings', 'success', 'Reviews pull requests only on request'],
  );
  const again = new SettingsChecks({ self: peer }, parts);
  await again.start();
  await turn();
  assert.equal(world.writes, 1, 'nor once more after a start');
});

test('general / settings checks / a check that a node wrote without recording it is not written again', async () => {
  const { world } = await told({ events: [opened()], text: '' });
  await told({ events: [opened()], text: '', world });
  assert.equal(world.writes, 1);
});

test('general / settings checks / each problem has its line', async () => {
  const { body } = await told({ events: [opened()], text: 'reviews:\n  show: all\n  drafts: perhaps' });
  assert.equal(body?.conclusion, 'failure');
  assert.equal(body.title, '.mindmesh.yaml:2: reviews.show: must be one of summary, lines, both (and 1 more)');
  assert.match(body.summary, /^- .*:2: reviews\.show.*\n- .*:3: reviews\.drafts: .*\bon\b.*\boff\b.*\n/);
});

test('general / settings checks / an exclusion that hides the house rules passes, and is named', async () => {
  const { body } = await told({ events: [opened()], text: 'reviews: {paths: ["!*.md"]}' });
  assert.equal(body?.conclusion, 'success');
  assert.match(body.summary, /AGENTS\.md, CLAUDE\.md/);
  const narrow = await told({ events: [opened()], text: 'reviews: {paths: [src/**, "!docs/**"]}' });
  assert.doesNotMatch(narrow.body?.summary ?? 'AGENTS', /AGENTS/);
});

const NOTHING: readonly ({ readonly id: string } & Told)[] = [
  { id: 'a pull request that does not change the settings', events: [opened()], text: '', files: [] },
  { id: 'a repository without the file', events: [opened(), pushEvent([FILE])] },
  { id: 'a push of other files', events: [pushEvent(['README.md'])], text: '' },
  { id: 'a tag', events: [pushEvent([FILE], { ref: 'refs/tags/v1' })], text: '' },
  { id: 'a label', events: [opened({ type: 'com.github.pull_request.labeled', kind: 'pr_labeled' })], text: '' },
];
for (const { id, ...about } of NOTHING) {
  test(`general / settings checks / ${id} gets no check`, async () => {
    assert.equal((await told(about)).world.writes, 0);
  });
}

test('general / settings checks / the diff is not loaded in a repository without the file', async () => {
  const { forge } = await told({ events: [opened()] });
  assert.deepEqual(forge.asked, [`file ${FILE}`, 'file .mindmesh.yml']);
});
