import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EffectKeySchema } from '../../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../../../../protocols/events/event.ts';
import { type Manifest, ManifestSchema } from '../../../../../../protocols/manifest.ts';
import type { MeshRecord } from '../../../../../../protocols/records/record.ts';
import { EFFECT_CLASSES, type EffectKind } from '../../../../../../roles/ports/effects.ts';
import type { ForgeCheck, ForgePullRequest, ForgeReview } from '../../../../../../roles/ports/forge/forge.ts';
import { getRow } from '../../../../../../roles/replica/tables/rows.ts';
import { codeGenerationRecord } from '../../../../../fakes/agent-records.ts';
import { OutsideWorld } from '../../../../../fakes/effect-world.ts';
import { meshEvent, pullRequestEvent } from '../../../../../fakes/events.ts';
import {
  bootGeneral,
  type Death,
  OWNER,
  offerOf,
  recordsOn,
  storyOn,
  until,
} from '../../../../../fakes/general-node.ts';
import { type ForgeContent, MemoryForge } from '../../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel } from '../../../../../fakes/scripted-model.ts';

const NAME = 'security-general';
const MANIFEST = ManifestSchema.parse({
  name: NAME,
  title: 'Deployment',
  specialisations: ['release'],
  looksAt: ['all'],
  output: 'release-note',
});
const SHA = 'd'.repeat(40);
/** What `MemoryForge` reports as the base before any merge. */
const GOOD_SHA = 'a'.repeat(40);

const MERGED: ForgePullRequest = {
  repository: 'acme/app',
  number: 7,
  title: 'fix: totals',
  body: '',
  state: 'closed',
  draft: false,
  merged: true,
  author: 'octocat',
  association: 'MEMBER',
  labels: [],
  url: 'https://github.com/acme/app/pull/7',
  mergeSha: SHA,
  base: { ref: 'main', sha: 'a'.repeat(40) },
  head: { ref: 'totals', sha: 'b'.repeat(40), repository: 'acme/app' },
};

const commitOf = (sha: string, parent: string) => ({
  sha,
  parents: [parent],
  message: 'x',
  author: 'ada',
  committedAt: 0,
});
const ONE_MERGE: ForgeContent = { pulls: [MERGED], range: [commitOf(SHA, GOOD_SHA)] };

function deployed(state: string, over: Partial<MeshEvent> = {}, sha = SHA): MeshEvent {
  return meshEvent({
    id: 'github:00000000-0000-4000-8000-00000000000d',
    kind: 'deployment_status',
    actortype: 'bot',
    type: 'com.github.deployment_status.created',
    subject: 'acme/app@main',
    authorassociation: 'UNKNOWN',
    data: { deployment: { environment: 'production', state, ref: 'main', sha, url: 'https://app.example/' } },
    ...over,
  });
}

const GOOD = deployed(
  'success',
  {
    id: 'github:00000000-0000-4000-8000-00000000000c' as MeshEvent['id'],
    time: '2026-01-01T03:04:05Z',
  },
  GOOD_SHA,
);

interface Given {
  readonly event: MeshEvent;
  readonly forge?: ForgeContent;
  readonly earlier?: readonly (MeshEvent | MeshRecord)[];
  readonly death?: Death;
  readonly disk?: Awaited<ReturnType<typeof bootGeneral>>['disk'];
  readonly world?: OutsideWorld;
  readonly isMergeWanted?: true;
  readonly manifest?: Manifest;
  readonly model?: ScriptedModel;
}

async function boot(given: Given) {
  const { event, forge, earlier = [], death, disk, world = new OutsideWorld(), isMergeWanted } = given;
  const kinds = Object.keys(EFFECT_CLASSES) as EffectKind[];
  const adapters = Object.fromEntries(
    kinds.map((kind) => [kind, EFFECT_CLASSES[kind] === 'exact' ? world.exact(undefined, kind) : world.adapter()]),
  );
  const node = await bootGeneral({
    adapters,
    model: given.model,
    forge: new MemoryForge(forge),
    manifests: new Map([[NAME, given.manifest ?? MANIFEST]]),
    ...(death && { death }),
    ...(disk && { disk }),
    isMergeWanted: () => isMergeWanted === true,
  });
  for (const each of earlier) {
    await node.replica.append('specversion' in each ? { at: 0, type: 'event', event: each } : each);
  }
  await node.general.start();
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  return { ...node, world };
}

async function seen(given: Given) {
  const node = await boot(given);
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  return node.world.items.map(({ target, body }) => ({ target: JSON.parse(target), body }));
}

const noted = (items: Awaited<ReturnType<typeof seen>>) => items.map(({ body }) => String(body));

/** What `mindmesh explain` tells of it. */
async function resultOf(given: Given) {
  const node = await boot(given);
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const done = (await recordsOn(node.disk)).find((record) => record.type === 'done');
  assert.ok(done);
  return { node, result: done.result, seen: noted(node.world.items) };
}

const MERGE = pullRequestEvent({ state: 'closed', merged: true, title: 'feat: pages' }, { kind: 'pr_merged' });

test('general / release note / a merge is told where people do not see it anyway: in the result', async () => {
  const { result, seen: told } = await resultOf({ event: MERGE, forge: { pullRequest: MERGED } });
  assert.match(result.answer.summary, /^### Features\n- pages \(#7, `octocat`\)\n\n/);
  assert.deepEqual(told, []);
});

test('general / release note / what breaks with a merge is told there', async () => {
  const [note, ...more] = await seen({
    event: MERGE,
    forge: { pullRequest: { ...MERGED, title: 'feat!: pages' } },
  });
  assert.equal(note?.body, '### Deployment\n\n**Breaking changes**\n- pages');
  assert.deepEqual(more, []);
});

test('general / release note / a change that was closed without being merged is not told', async () => {
  const event = pullRequestEvent({ state: 'closed', body: '' }, { kind: 'pr_closed' });
  const model = new ScriptedModel(ANSWER);
  assert.deepEqual([await seen({ event, model }), model.requests], [[], []]);
});

function mergeOf(path: string, patch: string, model: ScriptedModel): Given {
  const manifest: Manifest = { ...MANIFEST, tools: ['read_diff'], appliesTo: { paths: ['*.sql'] } };
  const changed = [{ path, status: 'modified', additions: 1, deletions: 0, patch } as const];
  return { event: MERGE, manifest, model, forge: { pullRequest: { ...MERGED, title: 'feat!: pages' }, changed } };
}

test('general / release note / a merge without relevant files needs no model, and keeps its notes', async () => {
  const model = new ScriptedModel(ANSWER);
  const { result, seen: told } = await resultOf(mergeOf('a.ts', '@@ -0,0 +1 @@\n+a', model));
  assert.deepEqual([model.requests, told], [[], ['### Deployment\n\n**Breaking changes**\n- pages']]);
  assert.match(result.answer.summary, /^### Features\n- pages/);
});

test('general / release note / the prompt for a merge has a small diff, and a medium finding is posted', async () => {
  const findings = [{ severity: 'medium', title: 'Migrate first', detail: 'The table is dropped.' } as const];
  const ask = async (lines: number) => {
    const model = new ScriptedModel({ ...ANSWER, findings });
    const [note] = noted(
      await seen(mergeOf('a.sql', `@@ -0,0 +1,${lines} @@${'\n+DROP TABLE a;'.repeat(lines)}`, model)),
    );
    assert.match(note ?? '', /Migrate first/);
    return model.requests[0]?.messages[1]?.text ?? '';
  };
  assert.match(await ask(1), /<<<DIFF.*DROP TABLE/s);
  assert.doesNotMatch(await ask(2_000), /<<<DIFF/);
});

test('general / release note / where a deployment is, on the changes that it brought out', async () => {
  const items = await seen({ event: deployed('success'), forge: ONE_MERGE });
  assert.deepEqual(
    items.map(({ target }) => target.number),
    [7],
  );
  assert.match(noted(items)[0] ?? '', /\*\*Deployed `ddddddd` to `production`\.\*\* URL: <https:\/\/app\.example\/>/);
});

test('general / release note / of a deployment under way nothing is said', async () => {
  assert.deepEqual(await seen({ event: deployed('in_progress'), forge: ONE_MERGE }), []);
});

test('general / release note / what breaks a production that was well is offered to be taken back', async () => {
  const items = await seen({ event: deployed('failure'), forge: ONE_MERGE, earlier: [GOOD] });
  assert.deepEqual(
    items.map(({ target }) => target.branch ?? target.head ?? target.number),
    ['revert/7', 'revert/7', 7],
  );
  assert.match(noted(items)[2] ?? '', /Deployment of `ddddddd` to `production` failed.*\*\*#2 reverts #7\.\*\*/s);
});

test('general / release note / whoever deploys may say what production is, whatever its name', async () => {
  const live = (event: MeshEvent) => {
    const deployment = { ...event.data.deployment, environment: 'live', production: true } as const;
    return { ...event, data: { deployment: { ref: 'main', sha: SHA, ...deployment } } };
  };
  const items = await seen({ event: live(deployed('failure')), forge: ONE_MERGE, earlier: [live(GOOD)] });
  assert.deepEqual(
    items.map(({ target }) => target.branch ?? target.head ?? target.number),
    ['revert/7', 'revert/7', 7],
  );
});

const FAILURE: Given = { event: deployed('failure'), forge: ONE_MERGE, earlier: [GOOD] };
const NO_REVERT: readonly { id: string; given: Partial<Given>; reason?: RegExp }[] = [
  { id: 'no earlier deployment is known', given: { earlier: [] }, reason: /^No earlier deployment is known/ },
  {
    id: 'the previous deployment failed too',
    given: { earlier: [{ ...GOOD, data: deployed('failure', {}, GOOD_SHA).data }] },
    reason: /^The previous deployment failed too/,
  },
  {
    id: 'it is only staging',
    given: {
      event: deployed('failure', {
        data: { deployment: { environment: 'staging', state: 'failure', ref: 'main', sha: SHA } },
      }),
    },
  },
  {
    id: 'the last good deployment had a commit of another branch',
    given: { earlier: [{ ...GOOD, data: deployed('success', {}, 'c'.repeat(40)).data }] },
    reason: /^#\u200B7 is not the only difference from the last good deployment \(ccccccc\)/,
  },
  { id: 'it was a rollback', given: { forge: { ...ONE_MERGE, range: [] } }, reason: /^Nothing was added since/ },
  { id: 'the changes cannot be listed', given: { forge: { pulls: [MERGED] } }, reason: /cannot be listed/ },
  {
    id: 'the commit is not the merge of its pull request',
    given: { forge: { ...ONE_MERGE, pulls: [{ ...MERGED, mergeSha: 'c'.repeat(40) }] } },
    reason: /^The deployed commit is not the merge of one pull request/,
  },
  {
    id: 'the change is a revert',
    given: { forge: { ...ONE_MERGE, pulls: [{ ...MERGED, head: { ...MERGED.head, ref: 'revert/5' } }] } },
    reason: /^#7 is itself a revert/,
  },
];
for (const { id, given, reason = /^$/ } of NO_REVERT) {
  test(`general / release note / there is only a notice if ${id}`, async () => {
    const items = await seen({ ...FAILURE, ...given });
    assert.deepEqual(
      items.map(({ target }) => target.number),
      [7],
    );
    assert.match(noted(items)[0]?.split('**No revert was opened.** ')[1] ?? '', reason);
  });
}

test('general / release note / a failed deployment of several changes names them all on each, and reverts none', async () => {
  const [earlier, pushed] = ['e'.repeat(40), 'f'.repeat(40)];
  const pulls = [MERGED, { ...MERGED, number: 6, mergeSha: earlier }];
  const range = [commitOf(SHA, pushed), commitOf(pushed, earlier), commitOf(earlier, GOOD_SHA)];
  const items = await seen({
    ...FAILURE,
    forge: { range, pullsOf: (sha) => pulls.filter((pull) => pull.mergeSha === sha) },
  });
  assert.deepEqual(
    items.map(({ target }) => target.number),
    [7, 6],
  );
  for (const notice of noted(items))
    assert.match(notice, /No revert was opened.*\(`aaaaaaa`\), 3 changes were deployed: #6, fffffff, #7\./);
});

const SUITE = meshEvent({
  kind: 'check_completed',
  type: 'com.github.check_suite.completed',
  authorassociation: 'UNKNOWN',
  data: { check: { name: 'suite', status: 'completed', conclusion: 'failure', headSha: SHA, url: '' } },
});
const OPEN: ForgePullRequest = { ...MERGED, state: 'open', merged: false, head: { ref: 'totals', sha: SHA } };
const FAILED = { name: 'test', status: 'completed', conclusion: 'failure' } as const;

test('general / release note / failed checks are in the result once nothing runs any more, and are not posted', async () => {
  const status = { ...SUITE, type: 'com.github.status', subject: 'acme/app@refs/heads/totals' };
  for (const event of [SUITE, status]) {
    const { result, seen } = await resultOf({ event, forge: { pulls: [OPEN], checks: [FAILED] } });
    assert.deepEqual(
      [result.answer.findings.map(({ title }) => title), result.review, seen],
      [['`test` failed'], undefined, []],
    );
  }
  const checks = [FAILED, { name: 'e2e', status: 'in_progress' } as const];
  assert.deepEqual((await resultOf({ event: SUITE, forge: { pulls: [OPEN], checks } })).result.answer.findings, []);
});

const KEYS = [
  EffectKeySchema.parse('mm-00000000000000000001'),
  EffectKeySchema.parse('mm-00000000000000000002'),
] as const;

test('general / release note / checks of the mesh are nobody else’s, and not told again', async () => {
  const own: readonly ForgeCheck[] = [
    { name: 'qa', status: 'completed', conclusion: 'failure', summary: withMarker('x', { hops: 1, key: KEYS[0] }) },
    { name: 'review', status: 'completed', conclusion: 'failure', url: `https://github.com/acme/app#${KEYS[1]}` },
  ];
  const { result } = await resultOf({ event: SUITE, forge: { pulls: [OPEN], checks: own } });
  assert.deepEqual([result.review, result.answer.findings], [undefined, []]);
});

const PASSED: ForgeCheck = { ...FAILED, conclusion: 'success' };
const APPROVED: ForgeReview = {
  id: '1',
  author: 'ada',
  association: 'MEMBER',
  isBot: false,
  state: 'approved',
  body: '',
  sha: SHA,
};
const BODY = withMarker('Made for #3.', { hops: 1, key: KEYS[0] });
const OURS: ForgePullRequest = {
  ...OPEN,
  body: BODY,
  draft: true,
  head: { ref: 'feature/3', sha: SHA, repository: 'acme/app' },
};
const MADE = codeGenerationRecord(1, {
  generationId: KEYS[0],
  prNumber: 7,
  conversationId: 'acme/app#3',
  textHash: 'a'.repeat(64),
  status: 'pr_created',
});

interface Kept {
  readonly id: string;
  readonly pull?: Partial<ForgePullRequest>;
  readonly check?: ForgeCheck;
  readonly hasUnreadableChecks?: true;
  readonly made?: Partial<typeof MADE>;
  readonly isMergeWanted?: true;
  readonly seen: readonly string[];
  readonly status?: string;
}
const KEPT: readonly Kept[] = [
  { id: 'a draft of a developer, whose checks passed, becomes ready', seen: ['ready'], status: 'ci_passed' },
  { id: 'one whose checks failed does not', check: FAILED, seen: [], status: 'ci_failed' },
  { id: 'a draft of a person does not', pull: { body: '' }, seen: [], status: 'pr_created' },
  {
    id: 'one of another repository does not',
    made: { conversationId: 'acme/apps#3' },
    seen: [],
    status: 'pr_created',
  },
  { id: 'one that is no draft is ready', pull: { draft: false }, seen: [], status: 'ci_passed' },
  {
    id: 'where it is wanted an approved one is merged',
    isMergeWanted: true,
    seen: ['ready', 'merge'],
    status: 'ci_passed',
  },
  {
    id: 'a failed one is not, approved or not',
    check: FAILED,
    isMergeWanted: true,
    seen: [],
    status: 'ci_failed',
  },
  {
    id: 'checks that cannot be read have not passed',
    hasUnreadableChecks: true,
    isMergeWanted: true,
    seen: [],
    status: 'pr_created',
  },
  { id: 'a failure counts beside them', hasUnreadableChecks: true, check: FAILED, seen: [], status: 'ci_failed' },
  {
    id: 'an approved one of a person is not merged',
    pull: { body: '' },
    isMergeWanted: true,
    seen: [],
    status: 'pr_created',
  },
];
for (const {
  id,
  pull,
  check = PASSED,
  hasUnreadableChecks = false,
  made,
  isMergeWanted,
  seen: expected,
  status,
} of KEPT) {
  test(`general / pull requests / ${id}`, async () => {
    const forge = { pulls: [{ ...OURS, ...pull }], checks: [check], hasUnreadableChecks, reviews: [APPROVED] };
    const given = { event: SUITE, forge, earlier: [{ ...MADE, ...made }], ...(isMergeWanted && { isMergeWanted }) };
    const node = await boot(given);
    await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
    assert.deepEqual(
      node.world.items.map(({ body }) =>
        typeof body === 'string' ? 'comment' : 'sha' in Object(body) ? 'merge' : 'ready',
      ),
      expected,
    );
    assert.equal(getRow(node.disk, 'code_generations', KEYS[0])?.status, status);
  });
}

for (const [kind, status] of [
  ['pr_merged', 'merged'],
  ['pr_closed', 'closed'],
] as const) {
  test(`general / pull requests / of a developer’s one it is kept that it was ${status}`, async () => {
    const pull = { author: 'mesh', body: BODY, state: 'closed', merged: kind === 'pr_merged' };
    const node = await boot({ event: pullRequestEvent(pull, { kind }), earlier: [MADE] });
    await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
    assert.equal(getRow(node.disk, 'code_generations', KEYS[0])?.status, status);
  });
}

const WHOLE = 'accepted1 intended effect intended effect intended effect done1';

for (let record = 2; record <= WHOLE.split(' ').length; record++) {
  test(`general / release note / killed before record ${record} of a way back: one notice, one branch, one pull request`, async () => {
    const world = new OutsideWorld();
    const given = { event: deployed('failure'), forge: ONE_MERGE, world };
    // The event before it is a record as well.
    const first = await boot({ ...given, earlier: [GOOD], death: { when: 'before', record } });
    await until('it dies', () => !first.isAlive());
    const second = await boot({ ...given, disk: first.kill() });
    await until('it is done', async () => (await storyOn(second.disk)).includes('done'));
    assert.equal(world.items.length, 3);
  });
}

test('general / pull requests / an approved revert whose checks passed is not merged, even where merges are wanted', async () => {
  const first = await boot({ event: deployed('failure'), forge: ONE_MERGE, earlier: [GOOD] });
  await until('it is done', async () => (await storyOn(first.disk)).includes('done'));
  const { key, body } = first.world.items.at(-2) ?? assert.fail('no pull request');
  const text = withMarker(Object(body).text, { hops: 1, key });
  assert.match(text, /^This reverts #7\./);
  const pull = { ...OURS, number: 8, draft: false, body: text, head: { ...OURS.head, ref: 'revert/7' } };
  const forge = { pulls: [pull], checks: [PASSED], reviews: [APPROVED] };
  const node = await boot({ event: SUITE, forge, disk: first.kill(), isMergeWanted: true });
  const listDone = async () => (await recordsOn(node.disk)).filter((record) => record.type === 'done');
  await until('it is done', async () => (await listDone()).length === 2);
  assert.deepEqual([(await listDone())[1]?.result.answer.summary, node.world.items], ['Checks on #8: passed.', []]);
});
