import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { createRunEvent } from '../../../../../operator/runs/run-event.ts';
import { PullRequestBodySchema } from '../../../../../protocols/effects/effect-bodies.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import type { RunEndedRecord } from '../../../../../protocols/records/run-records.ts';
import { type LastPr, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { MAX_RESUMES } from '../../../../../roles/general/workflow/session.ts';
import type { Forge, ForgePullRequest } from '../../../../../roles/ports/forge/forge.ts';
import { lookupDevelopedPull } from '../../../../../roles/replica/tables/developed-pulls.ts';
import { approvalRecord, sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import {
  type BootOptions,
  bootGeneral,
  type GeneralNode,
  OWNER,
  offerOf,
  recordsOn,
  until,
} from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const DEVELOPER = 'developer-general';
const SLOT = buildSlotId(DEVELOPER);
const TASK = RunTaskSchema.parse({
  kind: 'code',
  spec: {
    taskId: 1,
    service: 'trader',
    repositoryUrl: 'git@github.com:acme/trader.git',
    docsRepositoryUrl: 'git@github.com:acme/platform.git',
    githubUser: 'octocat',
  },
});
const EVENT: MeshEvent = createRunEvent(TASK, { by: 'ada', at: 1_767_322_800_000, org: 'acme', unique: '1' });
const LEFT: LastPr = {
  branch: 'somewhere-else',
  base: 'main',
  sha: 'c'.repeat(40),
  title: 'Trade on Sundays [skip ci]',
  body: 'Closes #5. Ask @ada.',
};

const UNTESTED =
  '**No tests were run**: the node that published this change has no sandbox. Any statements about tests are the coding agent’s own.';

const OPEN: ForgePullRequest = {
  repository: 'acme/trader',
  number: 12,
  title: 'Trade',
  state: 'open',
  draft: true,
  merged: false,
  author: 'mesh-bot',
  association: 'MEMBER',
  labels: [],
  url: 'https://github.com/acme/trader/pull/12',
  body: '',
  base: { ref: 'main', sha: 'a'.repeat(40) },
  head: { ref: 'feature/task-1-implementation', sha: 'b'.repeat(40), repository: 'acme/trader' },
};

async function working(options: BootOptions = {}): Promise<GeneralNode> {
  const node = await bootGeneral({ card: cardOf('node', { offers: [DEVELOPER] }), ...options });
  await node.general.start();
  return node;
}

async function offered(node: GeneralNode, attempts = 0): Promise<void> {
  const offer = offerOf({
    event: EVENT,
    eventId: EVENT.id,
    subject: EVENT.subject,
    general: DEVELOPER,
    slot: SLOT,
    attempts,
  });
  assert.equal((await node.general.offer(OWNER, offer)).type, 'accept');
}

function ended(node: GeneralNode, fields: Partial<RunEndedRecord>) {
  const about = { eventId: EVENT.id, slot: SLOT, attempt: 1, outcome: 'done' } as const;
  return node.replica.append({ v: 1, type: 'run-ended', at: node.runtime.wall(), ...about, ...fields });
}

async function recorded(node: GeneralNode, type: string) {
  return (await recordsOn(node.disk)).filter((record) => record.type === type);
}

async function isWaiting(node: GeneralNode): Promise<boolean> {
  return (await recorded(node, 'run-requested')).length > 0 && node.general.load()[0]?.running === 0;
}

suite('general / coding run', () => {
  test('it requests one run, waits without blocking others, and opens the pull request for what was pushed', async () => {
    const world = new OutsideWorld();
    const node = await working({ adapters: { 'pull-request': world.exact() } });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    const [request] = await recorded(node, 'run-requested');
    assert.ok(request?.type === 'run-requested');
    assert.deepEqual(request.branches, ['feature/task-1-implementation']);
    assert.deepEqual([request.repository, request.cluster, request.task], ['acme/trader', 'prod-us', TASK]);
    assert.equal(request.trust, 'owner');
    await ended(node, { left: { ...LEFT, agent: 'claude', model: 'opus' } });
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    const [done] = await recorded(node, 'done');
    assert.ok(done?.type === 'done');
    assert.deepEqual([done.result.engine, done.result.agent, done.result.model], ['model', 'claude', 'opus']);
    const text = `Closes #\u200b5. Ask @\u200bada.\n\n${UNTESTED}\n\nWritten by a coding agent. Whoever runs mindmesh finds details with \`mindmesh explain ${EVENT.id}\`.`;
    assert.deepEqual(
      world.items.map(({ body }) => body),
      [{ title: 'Trade on Sundays [\u200bskip ci]', text, draft: true }],
      'nothing that the forge acts upon is left of its words',
    );
    const intended = (await recorded(node, 'intended')).map((record) => record.type === 'intended' && record.target);
    const where = { repository: 'acme/trader', head: 'feature/task-1-implementation', base: 'main' };
    assert.deepEqual(intended, [where], 'where it goes was decided before the agent began');
    const body = withMarker('', { hops: 1, key: effectKey(EVENT.id, SLOT, 'pull-request') });
    assert.ok(lookupDevelopedPull({ ...OPEN, number: 1, body }, node.disk), 'the pull request counts as its own');
  });

  test('a change whose tests cannot be started is published as untested', async () => {
    const world = new OutsideWorld();
    const workshop = { workspaces: { open: () => Promise.reject(new Error('no clone')) } };
    const node = await working({ adapters: { 'pull-request': world.exact() }, workshop });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { left: { ...LEFT, body: 'All 41 tests pass.' } });
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    const [pull] = world.items.map(({ body }) => PullRequestBodySchema.parse(body));
    assert.match(
      pull?.text ?? '',
      /^All 41 tests pass\.\n\n\*\*No tests were run\*\*: they could not be started.* agent’s own/,
    );
  });

  test('a second run of a task continues the open pull request of its branch: GitHub would refuse another', async () => {
    const world = new OutsideWorld();
    const pull = { ...OPEN, body: 'By an earlier run.' };
    const adapters = { 'pull-request': world.exact(), comment: world.adapter() };
    const node = await working({ adapters, forge: new MemoryForge({ pulls: [pull] }) });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { left: LEFT });
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    const effects = (await recorded(node, 'intended')).map((record) => record.type === 'intended' && record.kind);
    assert.deepEqual(effects, ['comment']);
    assert.ok(String(world.items[0]?.body).includes(UNTESTED));
    const [done] = await recorded(node, 'done');
    assert.ok(done?.type === 'done');
    assert.match(done.result.answer.summary, /Updated #12 with commit ccccccc/);
  });

  test('an answer that needs an approval parks the task again, and is posted once it is approved', async () => {
    const world = new OutsideWorld();
    const about = { name: DEVELOPER, title: 'Developer', specialisations: ['code'], looksAt: ['Issues'] };
    const manifests = new Map([[DEVELOPER, ManifestSchema.parse({ ...about, approval: ['comment'] })]]);
    const adapters = { 'pull-request': world.exact(), comment: world.adapter() };
    const node = await working({ adapters, manifests, forge: new MemoryForge({ pulls: [OPEN] }) });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { left: LEFT });
    await until('it asks', async () => (await recorded(node, 'approval-asked')).length > 0 && isWaiting(node));
    assert.deepEqual([world.writes, await recorded(node, 'done')], [0, []]);
    const [asked] = await recorded(node, 'approval-asked');
    assert.ok(asked?.type === 'approval-asked');
    await node.replica.append(approvalRecord(0, { subject: asked.subject, textHash: asked.textHash }));
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    assert.equal(world.writes, 1);
  });

  test('commits that were on the branch before are not reported as pushed by the agent', async () => {
    const world = new OutsideWorld();
    const adapters = { 'pull-request': world.exact(), comment: world.adapter() };
    const node = await working({ adapters, forge: new MemoryForge({ pulls: [OPEN] }) });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { left: { ...LEFT, before: LEFT.sha } });
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    const [done] = await recorded(node, 'done');
    assert.ok(done?.type === 'done');
    assert.equal(done.result.answer.summary, 'Replied on #12 without changes.');
  });

  test('its own pull request, opened before the node ended, does not count as an earlier one', async () => {
    const world = new OutsideWorld();
    const body = withMarker('Mine.', { hops: 1, key: effectKey(EVENT.id, SLOT, 'pull-request') });
    const adapters = { 'pull-request': world.exact(), comment: world.adapter() };
    const node = await working({ adapters, forge: new MemoryForge({ pulls: [{ ...OPEN, body }] }) });
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { left: LEFT });
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    const effects = (await recorded(node, 'intended')).map((record) => record.type === 'intended' && record.kind);
    assert.deepEqual(effects, ['pull-request']);
  });

  test('across a restart it waits for the same run', async () => {
    const node = await working();
    await offered(node);
    await until('it waits', () => isWaiting(node));
    const again = await working({ disk: node.kill() });
    await until('it waits again', () => isWaiting(again));
    assert.equal((await recorded(again, 'run-requested')).length, 1);
    await ended(again, {});
    await until('it is done', async () => (await recorded(again, 'done')).length > 0);
    const [done] = await recorded(again, 'done');
    assert.ok(done?.type === 'done');
    assert.match(done.result.answer.summary, /made no changes/);
  });

  test('a run that failed fails the task, with what the run says', async () => {
    const node = await working();
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { outcome: 'failed', message: 'it took more than 4Gi of memory' });
    await until('it failed', async () => (await recorded(node, 'failed')).length > 0);
    const [failed] = await recorded(node, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.equal(failed.code, 'run-failed');
    assert.match(failed.message, /took more than 4Gi/);
  });

  const EXCLUDING = 'reviews:\n  paths: ["!private/**", "!vendor/**"]\n';
  const PRIVATE = { '.mindmesh.yaml': EXCLUDING, 'private/rows.csv': '' };
  const withFiles = (files: Record<string, string>, more: Partial<Forge> = {}): Forge =>
    Object.assign(new MemoryForge({ files }), more);
  const listing = (has: (query: { repository: string; ref: string }) => boolean, cut = false): Partial<Forge> => ({
    paths: async (query) => ({ items: has(query) ? ['private/rows.csv'] : [], cut }),
  });

  const REFUSED = {
    'an excluded file': withFiles(PRIVATE),
    'an excluded file on its branch': withFiles(
      PRIVATE,
      listing(({ ref }) => ref === 'feature/task-1-implementation'),
    ),
    'an excluded file in the platform repository': withFiles(
      PRIVATE,
      listing(({ repository }) => repository === 'acme/platform'),
    ),
    'exclusions, and more files than the forge lists': withFiles(
      PRIVATE,
      listing(() => false, true),
    ),
  };
  for (const [name, forge] of Object.entries(REFUSED)) {
    test(`it refuses a run with ${name}`, async () => {
      const node = await working({ forge });
      await offered(node);
      await until('it failed', async () => (await recorded(node, 'failed')).length > 0);
      const [failed] = await recorded(node, 'failed');
      assert.ok(failed?.type === 'failed');
      assert.equal(failed.code, 'run-refused');
      assert.match(failed.message, /`reviews\.allowInTests`/);
      assert.deepEqual(await recorded(node, 'run-requested'), []);
    });
  }

  test('it requests no run while the exclusions are unknown', async () => {
    const node = await working({ forge: withFiles({ '.mindmesh.yaml': 'reviews: ["!private' }) });
    await offered(node);
    await until('it failed', async () => (await recorded(node, 'failed')).length > 0);
    assert.deepEqual(await recorded(node, 'run-requested'), []);
  });

  test('patterns that are allowed word for word need no list of files', async () => {
    const files = { '.mindmesh.yaml': `${EXCLUDING}  allowInTests: [private/**, vendor/**]\n` };
    const node = await working({
      forge: withFiles(
        files,
        listing(() => true, true),
      ),
    });
    await offered(node);
    await until('it waits', () => isWaiting(node));
  });

  test('key files, vendored files and allowed files refuse no run', async () => {
    const settings = `${EXCLUDING}  allowInTests: private/*.csv\n`;
    const files = { ...PRIVATE, '.mindmesh.yaml': settings, '.env': 'KEY=value\n', 'vendor/a.go': '' };
    const node = await working({ forge: withFiles(files) });
    await offered(node);
    await until('it waits', () => isWaiting(node));
  });

  test('cancelling the session cancels the run', async () => {
    const node = await working();
    await offered(node);
    await until('it waits', () => isWaiting(node));
    const order = { eventId: EVENT.id, slot: SLOT, order: 'cancel', at: node.runtime.wall() } as const;
    await node.replica.append(sessionOrderRecord(0, order));
    await until('it is over', async () => (await recorded(node, 'failed')).length > 0);
    const [end] = await recorded(node, 'run-ended');
    assert.ok(end?.type === 'run-ended');
    assert.deepEqual([end.attempt, end.outcome, end.message], [1, 'cancelled', 'ada has cancelled this session']);
  });

  test('it starts no run for a stranger', async () => {
    const node = await working();
    const event = { ...EVENT, authorassociation: 'NONE' } as const;
    const offer = offerOf({ event, eventId: event.id, subject: event.subject, general: DEVELOPER, slot: SLOT });
    await node.general.offer(OWNER, offer);
    await until('it is done', async () => (await recorded(node, 'done')).length > 0);
    assert.deepEqual(await recorded(node, 'run-requested'), []);
  });

  test('a new execution after a failed run starts it again', async () => {
    const node = await working();
    await offered(node);
    await until('it waits', () => isWaiting(node));
    await ended(node, { outcome: 'failed' });
    await until('it failed', async () => (await recorded(node, 'failed')).length > 0);
    await offered(node, 1);
    await until('a second run is asked for', async () => (await recorded(node, 'run-requested')).length === 2);
    const [, second] = await recorded(node, 'run-requested');
    assert.ok(second?.type === 'run-requested');
    assert.deepEqual([second.attempt, second.branches], [2, ['feature/task-1-implementation']]);
  });
});

test('general / coding run / each lost job gets the next attempt with the first request, also across restarts', async () => {
  let node = await working();
  await offered(node);
  const requests = () => recorded(node, 'run-requested');
  await until('the request', async () => (await requests()).length === 1);
  const [first] = await requests();
  for (let attempt = 1; attempt <= MAX_RESUMES + 2; attempt++) {
    const isRestarted = attempt % 3 === 0;
    if (isRestarted) node = await bootGeneral({ card: node.card, disk: node.kill() });
    const about = { eventId: EVENT.id, slot: SLOT, attempt, lost: 3 };
    await node.replica.append({ type: 'run-admitted', at: node.runtime.wall(), ...about });
    if (isRestarted) await node.general.start();
    await until('the next request', async () => (await requests()).length > attempt);
    assert.deepEqual((await requests()).slice(attempt), [{ ...first, attempt: attempt + 1, lost: 3 }]);
  }
  assert.deepEqual(await recorded(node, 'failed'), []);
});
