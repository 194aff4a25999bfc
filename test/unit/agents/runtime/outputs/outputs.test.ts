import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isAboutOpenPull } from '../../../../../agents/context/prompts/subject.ts';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { planEffects } from '../../../../../agents/review/default-workflow/publish.ts';
import { type EarlierRemark, toEarlierRemarks } from '../../../../../agents/review/remarks/earlier-remarks.ts';
import { collectRemarks } from '../../../../../agents/review/remarks/remarks.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import type { Trust } from '../../../../../protocols/events/event.ts';
import { ManifestSchema, type OutputKind } from '../../../../../protocols/manifest.ts';
import type { Answer } from '../../../../../protocols/work/result.ts';
import type { Analysis } from '../../../../../roles/general/workflow/analysis.ts';
import type { EffectKind } from '../../../../../roles/ports/effects.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import type { Tables } from '../../../../../roles/ports/store/tables.ts';
import { PULL_REQUEST_EFFECT } from '../../../../../roles/replica/tables/developed-pulls.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { cardOf, peerNamed } from '../../../../fakes/cards.ts';
import { issueEvent, type meshEvent, pullRequestEvent, pushEvent } from '../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { distributionRecord, eventId, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { reviewOf } from '../../../../fakes/reviews.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';

const ALL: readonly EffectKind[] = ['comment', 'review', 'label', 'check-run'];
const CHANGED: ChangedFile = {
  path: 'src/page.ts',
  status: 'modified',
  additions: 1,
  deletions: 1,
  patch: '@@ -9,3 +9,3 @@\n a\n-b\n+c\n d',
};

interface Case {
  readonly output: OutputKind;
  readonly answer?: Partial<Answer>;
  readonly engine?: Analysis['engine'];
  readonly event?: ReturnType<typeof meshEvent>;
  readonly serves?: readonly EffectKind[];
  readonly isTask?: boolean;
  readonly tables?: Tables;
  /** What was remarked at the pull request before. */
  readonly earlier?: readonly EarlierRemark[];
}

async function shown({
  output,
  answer,
  engine = 'model',
  event = issueEvent({ labels: [] }),
  serves = ALL,
  isTask = true,
  tables = new MemoryJournal().tables,
  earlier = [],
}: Case) {
  const manifest = ManifestSchema.parse({
    name: 'any-general',
    title: 'Any',
    specialisations: ['any'],
    looksAt: ['all'],
    output,
    labels: ['bug', 'question'],
  });
  const parts = {
    journal: new MemoryJournal(),
    tables,
    runtime: manualRuntime(),
    meter: countingMeter(),
    templates: { render: (name: string) => name },
    manifests: new Map([[manifest.name, manifest]]),
    forge: new MemoryForge({ changed: [CHANGED] }),
    effects: {
      serves: (kind: EffectKind) => serves.includes(kind),
      perform: () => assert.fail('nothing is done here'),
    },
  };
  const general = { name: manifest.name, specialisations: [], concurrency: 1, capacity: 1 };
  const assignment = { eventId: event.id, slot: 'any-general' as never, attempt: 1, isRepeat: false };
  const context = { general, event, signal: new AbortController().signal, ...(isTask && { assignment }) };
  const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const analysis: Analysis = { answer: { ...ANSWER, ...answer }, engine, usage };
  const reviewing = isAboutOpenPull(event) ? { head: 'b'.repeat(40), earlier: [...earlier], news: '' } : undefined;
  return planEffects(analysis, createStepContext(context, { ...defaultParts(cardOf('node')), ...parts }), reviewing);
}

const HIGH = { severity: 'high', title: 'A hole', detail: 'Here.', where: 'src/page.ts' } as const;
const WISH = { ...HIGH, kind: 'test', title: 'Nothing tests it' } as const;
const PULL = pullRequestEvent({ labels: [] });
const MERGED = pullRequestEvent({ state: 'closed', merged: true }, { kind: 'pr_merged' });
const short = (effects: Awaited<ReturnType<typeof shown>>) => effects.map(({ kind, name }) => `${kind} ${name}`);

const CASES: readonly (Case & { id: string; are: readonly string[] })[] = [
  { id: 'a comment', output: 'comment', are: ['comment result'] },
  { id: 'a comment where nobody can write a review', output: 'review', are: ['comment result'] },
  { id: 'a check run', output: 'check-run', event: PULL, are: ['check-run result'] },
  { id: 'nothing at a pull request, where another node writes', output: 'review', event: PULL, are: [] },
  { id: 'no comment there either', output: 'comment', event: PULL, are: [] },
  { id: 'no report there', output: 'report', event: PULL, answer: { findings: [HIGH] }, are: [] },
  {
    id: 'labels there, and no comment',
    output: 'label',
    event: PULL,
    answer: { labels: ['bug'], findings: [HIGH] },
    are: ['label labels'],
  },
  { id: 'a comment on what a model found after the merge', output: 'comment', event: MERGED, are: ['comment result'] },
  { id: 'nothing of rules after the merge', output: 'comment', event: MERGED, engine: 'offline-rules', are: [] },
  { id: 'a report', output: 'report', are: ['comment result'] },
  { id: 'no release note of a change that is only open', output: 'release-note', event: PULL, are: [] },
  {
    id: 'labels, and a comment where it matters',
    output: 'label',
    answer: { labels: ['bug'], findings: [HIGH] },
    are: ['label labels', 'comment result'],
  },
  { id: 'labels alone where it does not', output: 'label', answer: { labels: ['bug'] }, are: ['label labels'] },
  {
    id: 'no label that its manifest does not name',
    output: 'label',
    answer: { labels: ['ready-for-dev', 'admin'] },
    are: [],
  },
  { id: 'a comment where nothing can be checked', output: 'check-run', are: ['comment result'] },
  { id: 'nothing where checks are off', output: 'check-run', event: PULL, serves: ['comment'], are: [] },
  { id: 'nothing where nothing is on', output: 'review', serves: [], are: [] },
  { id: 'no empty comment', output: 'comment', answer: { findings: [] }, are: [] },
  {
    id: 'no comment of what is only worth knowing',
    output: 'comment',
    answer: { findings: [{ ...HIGH, severity: 'info' }] },
    are: [],
  },
  {
    id: 'a report of it',
    output: 'report',
    answer: { findings: [{ ...HIGH, severity: 'info' }] },
    are: ['comment result'],
  },
  { id: 'no empty review', output: 'review', answer: { findings: [] }, are: [] },
  {
    id: 'a check run that found nothing',
    output: 'check-run',
    event: PULL,
    answer: { findings: [] },
    are: ['check-run result'],
  },
  {
    id: 'no empty comment in the place of one',
    output: 'check-run',
    answer: { findings: [] },
    serves: ['comment'],
    are: [],
  },
  { id: 'a check run on a push', output: 'check-run', event: pushEvent(), are: ['check-run result'] },
  { id: 'a push gets no comment', output: 'comment', event: pushEvent(), are: [] },
  { id: 'a report on a push beside its commit', output: 'report', event: pushEvent(), are: ['check-run result'] },
  {
    id: 'no report on a branch that is gone',
    output: 'report',
    event: pushEvent({ after: '0'.repeat(40), deleted: true }),
    are: [],
  },
  { id: 'nothing too far from a person', output: 'comment', event: { ...issueEvent(), hops: 3 }, are: [] },
  { id: 'nothing of what was not promised', output: 'comment', isTask: false, are: [] },
  {
    id: 'no label where somebody has set one of them',
    output: 'label',
    answer: { labels: ['bug'] },
    event: issueEvent({ labels: ['question'] }),
    are: [],
  },
];

for (const { id, are, ...given } of CASES) {
  test(`general / outputs / ${id}`, async () => assert.deepEqual(short(await shown(given)), are));
}

for (const trust of ['stranger', 'bot'] satisfies Trust[]) {
  const over = trust === 'bot' ? { actortype: 'bot' as const } : { authorassociation: 'NONE' as const };
  test(`general / outputs / for a ${trust} there is no check run, a label of the list stays one`, async () => {
    const event = pullRequestEvent({ labels: [] }, over);
    assert.deepEqual(short(await shown({ output: 'check-run', event })), []);
    assert.deepEqual(short(await shown({ output: 'label', answer: { labels: ['bug'] }, event })), ['label labels']);
  });
}

test('general / outputs / a pull request that the mesh opened is checked, though nobody had to approve it', async () => {
  const node = await startedNode('node');
  const key = effectKey(eventId(1), SLOT, PULL_REQUEST_EFFECT);
  const body = withMarker('There is a mean.', { hops: 1, key });
  const author = 'my-mesh[bot]';
  const by = { actor: author, actortype: 'bot', authorassociation: 'NONE', hops: 1 } as const;
  const event = pullRequestEvent({ author, body }, by);
  const seen = async () => short(await shown({ output: 'check-run', event, tables: node.disk }));
  assert.deepEqual(await seen(), [], 'nobody knows that it is');
  const about = { subject: 'acme/app#3', development: { textHash: 'a'.repeat(64) } };
  await node.replica.append(distributionRecord(1, [peerNamed('node')], about));
  assert.deepEqual(await seen(), ['check-run result']);
});

const EARLIER: EarlierRemark = {
  id: 'aaaaaa',
  head: 'a'.repeat(40),
  severity: 'high',
  title: 'A hole',
  detail: 'Here.',
  state: 'open',
  isOwn: true,
  isByRules: false,
  isGrave: true,
};

test('general / outputs / a check speaks for all that is open, also what was found before', async () => {
  const conclusion = async (earlier: EarlierRemark, answer: Partial<Answer> = {}) => {
    const [effect] = await shown({
      output: 'check-run',
      event: PULL,
      earlier: [earlier],
      answer: { findings: [], ...answer },
    });
    return (effect?.body as { conclusion: string } | undefined)?.conclusion;
  };
  assert.equal(await conclusion(EARLIER), 'failure');
  assert.equal(await conclusion(EARLIER, { confidence: 0.1 }), 'failure', 'whatever the newest answer is like');
  assert.equal(await conclusion(EARLIER, { settled: ['aaaaaa'] }), 'success');
  assert.equal(await conclusion({ ...EARLIER, state: 'closed' }), 'success');
  assert.equal(await conclusion({ ...EARLIER, isOwn: false }), 'success');
});

const CONCLUSIONS: readonly { id: string; given: Omit<Case, 'output'>; is: string }[] = [
  { id: 'nothing found', given: { answer: { findings: [] } }, is: 'success' },
  { id: 'small things', given: {}, is: 'success' },
  { id: 'something grave, and sure of it', given: { answer: { findings: [HIGH] } }, is: 'failure' },
  { id: 'something grave, and not sure', given: { answer: { findings: [HIGH], confidence: 0.3 } }, is: 'neutral' },
  { id: 'something grave, by rules', given: { answer: { findings: [HIGH] }, engine: 'offline-rules' }, is: 'neutral' },
  { id: 'a medium thing', given: { answer: { findings: [{ ...HIGH, severity: 'medium' }] } }, is: 'neutral' },
  { id: 'a critical wish', given: { answer: { findings: [{ ...WISH, severity: 'critical' }] } }, is: 'success' },
  { id: 'a wish beside a grave defect', given: { answer: { findings: [WISH, HIGH] } }, is: 'failure' },
  {
    id: 'a wish that is still open',
    given: {
      answer: { findings: [] },
      earlier: toEarlierRemarks(collectRemarks([reviewOf('any', [WISH])]), [], 'any-general'),
    },
    is: 'success',
  },
];

test('general / outputs / a report on a push stops nobody, whatever it found', async () => {
  const [effect] = await shown({ output: 'report', event: pushEvent(), answer: { findings: [HIGH] } });
  assert.equal((effect?.body as { conclusion: string } | undefined)?.conclusion, 'neutral');
});

for (const { id, given, is } of CONCLUSIONS) {
  test(`general / outputs / a check run of ${id}: ${is}`, async () => {
    const [effect] = await shown({ output: 'check-run', event: PULL, ...given });
    assert.equal((effect?.body as { conclusion: string } | undefined)?.conclusion, is);
  });
}
