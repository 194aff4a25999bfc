import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeCommit, loadCommitReviews } from '../../../../../agents/review/merge-check/commit-verdict.ts';
import { listRemarkIds } from '../../../../../agents/review/remarks/remarks.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import { HOUR_MS } from '../../../../../protocols/time.ts';
import type { Finding, Result } from '../../../../../protocols/work/result.ts';
import { assembleEffects } from '../../../../../roles/effects/assemble.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { overrideRecord } from '../../../../fakes/agent-records.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { AT, distributionRecord, doneRecord, eventRecord, resultOf, settledRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { PullWorld } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

const [FIRST, SECOND, THIRD] = HEADS;
const OTHER: Finding = { ...FAULT, title: 'Logs the password', detail: 'It is private.', line: 3 };
const IDS = listRemarkIds(reviewOf('security', [FAULT, OTHER]));
const OPENED = { type: 'com.github.pull_request.opened', kind: 'pr_created' } as const;
const PUSHED = { type: 'com.github.pull_request.synchronize', kind: 'pr_updated' } as const;
const CLOSED = { type: 'com.github.pull_request.closed', kind: 'pr_closed' } as const;

interface Where {
  readonly number?: number;
  readonly base?: string;
  readonly head?: string;
}

interface Outcome extends Where {
  readonly how?: Pick<MeshEvent, 'type' | 'kind'>;
  readonly findings?: readonly Finding[];
  readonly settled?: string[];
  readonly isExcluded?: boolean;
}

/** A repository with one reviewer. Its settings now exclude every pull request that was not read. */
async function openRepository() {
  const { replica: journal, disk: tables, peer, meter, runtime } = await startedNode('a');
  const world = new PullWorld();
  const store = { journal, tables, runtime: { ...runtime, wall: () => AT + HOUR_MS } };
  const { service } = assembleEffects({ self: peer }, { ...store, adapters: world.adapters(['comment']), meter });
  const parts = {
    reviewDefaults: NO_REVIEW_DEFAULTS,
    ...store,
    service,
    forge: world.forge,
    threads: world.published,
    redact: maskSecrets,
  };
  let events = 0;
  const report = ({ number = 7, base = 'main', head = FIRST, how = OPENED }: Outcome) => {
    const state = how === CLOSED ? 'closed' : 'open';
    const { data } = pullRequestEvent({
      number,
      state,
      base: { ref: base, sha: 'a' },
      head: { ref: 'work', sha: head },
    });
    return journal.append(eventRecord(++events, {}, { ...how, subject: `acme/app#${number}`, data }));
  };
  return {
    world,
    journal,
    close: (number: number) => report({ number, how: CLOSED }),
    review: async (outcome: Outcome) => {
      const { number = 7, base = 'main', head = FIRST, how = OPENED, findings = [], settled, isExcluded } = outcome;
      await report(outcome);
      const { general, answer, note } = reviewOf('security', findings, { head, settled });
      const decision = { subject: `acme/app#${number}`, kind: how.kind, review: { base, head, generals: [general] } };
      const result: Partial<Result> = isExcluded
        ? { leftOut: 'reviews.enabled' }
        : { engine: 'model', answer, review: { ...note, base: { ref: base, sha: 'a' } } };
      await journal.append(distributionRecord(events, [peer], decision));
      await journal.append(doneRecord(events, { result: { ...resultOf('read'), ...result } }));
      await journal.append(settledRecord(events));
    },
    judge: async ({ number = 7, base = 'main', head = FIRST }: Where = {}) => {
      const pull = { base, head, isOpen: true, isDraft: false, at: AT };
      const loadSettings = async () => readRepositorySettings('reviews: off');
      const context = { event: pullRequestEvent(), routes: [], signal: new AbortController().signal, loadSettings };
      const reviews = await loadCommitReviews(`acme/app#${number}`, pull, parts);
      const { verdict, ...rest } = (await judgeCommit(reviews, context, parts)) ?? assert.fail('no verdict');
      return { ...rest, is: [verdict.is, verdict.because].join(' ').trim() };
    },
  };
}

const WATCHED: readonly (readonly [string, Outcome, resolved: number, is: string, isVolatile: boolean])[] = [
  ['a clean review', {}, 0, 'passed read', false],
  ['an exclusion', { isExcluded: true }, 0, 'passed excluded', true],
  ['a serious finding', { findings: [FAULT] }, 0, 'serious', true],
  ['a resolved serious finding', { findings: [FAULT] }, 1, 'passed read', true],
  ['a resolved and an open serious finding', { findings: [FAULT, OTHER] }, 1, 'serious', true],
];
for (const [name, outcome, resolved, is, isVolatile] of WATCHED) {
  test(`commit verdict / ${name} ${isVolatile ? 'can' : 'cannot'} change without an event`, async () => {
    const { world, review, judge } = await openRepository();
    await review(outcome);
    const thread = { path: 'src/login.ts', line: 2, head: FIRST, text: '', isAnswered: false, isResolved: true };
    for (const remark of IDS.slice(0, resolved))
      world.threads.push({ ...thread, id: remark, remark, resolvedBy: 'bob' });
    assert.deepEqual(await judge(), { pull: 7, is, isVolatile });
  });
}

const SHARING: readonly (readonly [string, readonly Outcome[], pull: number, is: string])[] = [
  ['an excluded one', [{ isExcluded: true }], 6, 'serious'],
  ['one that was read', [{}], 7, 'passed read'],
  ['an excluded one and one that was read', [{ isExcluded: true }, { number: 8 }], 7, 'passed excluded'],
];
for (const [name, open, pull, is] of SHARING) {
  test(`commit verdict / a closed pull request with a serious finding shares its commit with ${name}: ${is}`, async () => {
    const { review, close, judge } = await openRepository();
    await review({ number: 6, findings: [FAULT] });
    await close(6);
    for (const outcome of open) await review(outcome);
    const verdict = await judge();
    assert.deepEqual([verdict.pull, verdict.is], [pull, is]);
  });
}

for (const [fixedIn, expected] of [
  [SECOND, ['serious', 'passed read', 'passed read']],
  [THIRD, ['serious', 'serious', 'passed read']],
] as const) {
  test(`commit verdict / after a force push back, a fix in commit ${fixedIn[0]} counts only from there on`, async () => {
    const { review, judge } = await openRepository();
    await review({ findings: [FAULT] });
    for (const head of [SECOND, THIRD])
      await review({ head, how: PUSHED, settled: head === fixedIn ? IDS.slice(0, 1) : [] });
    const verdicts: string[] = [];
    for (const head of HEADS) verdicts.push((await judge({ head })).is);
    assert.deepEqual(verdicts, expected);
  });
}

const OVERRIDDEN: readonly (readonly [string, Outcome, string])[] = [
  ['another review of the same head', { how: PUSHED }, 'passed overridden'],
  ['another base', { how: PUSHED, base: 'release' }, 'serious'],
  ['another head', { how: PUSHED, head: SECOND }, 'serious'],
  ['another pull request with that head', { number: 8, findings: [FAULT] }, 'serious'],
];
for (const [name, next, expected] of OVERRIDDEN) {
  test(`commit verdict / an override, and then ${name}: ${expected}`, async () => {
    const { journal, review, judge } = await openRepository();
    await review({ findings: [FAULT] });
    await journal.append(overrideRecord({ subject: 'acme/app#7', target: { base: 'main', head: FIRST } }));
    await review(next);
    assert.equal((await judge(next)).is, expected);
  });
}

for (const read of ['ours', 'summary'] as const) {
  test(`commit verdict / a rejected read of ${read} fails the check only if records have expired`, async () => {
    for (const [first, expected] of [
      [OPENED, 'passed read'],
      [PUSHED, 'given-up'],
    ] as const) {
      const { world, review, judge } = await openRepository();
      world.published[read] = (): Promise<never> =>
        Promise.reject(new MeshError('not-allowed', { who: 'this token', action: 'read' }));
      await review({ how: first });
      await review({ how: PUSHED, head: SECOND });
      assert.equal((await judge({ head: SECOND })).is, expected);
    }
  });
}

test('commit verdict / a head that was read on another base is pending, even if no review was requested', async () => {
  const { review, judge } = await openRepository();
  await review({});
  assert.equal((await judge({ base: 'release' })).is, 'pending');
});
