import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestLabels, digestPaths, type ReviewedPull } from '../../../../../agents/repository/diff/review-scope.ts';
import { checkExclusions, reliesOnExclusions } from '../../../../../agents/review/queries/exclusions.ts';
import { type HeadReview, isPartlyKnown, loadHeadReview } from '../../../../../agents/review/queries/review-state.ts';
import { SlotIdSchema } from '../../../../../protocols/ids.ts';
import type { NodeCard } from '../../../../../protocols/presence.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import type { Result } from '../../../../../protocols/work/result.ts';
import { sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { cardOf, epochNumber } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { place, projected, SELF } from '../../../../fakes/projected.ts';
import {
  cardRecord,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventRecord,
  resultOf,
  startedRecord,
} from '../../../../fakes/records.ts';

const HEAD = 'b'.repeat(40);
const NOTE = { title: 'Security', head: HEAD, base: { ref: 'main', sha: 'a' }, least: 'low', onLines: true } as const;
const REVIEW = { base: 'main', head: HEAD, generals: ['security-general'] };
const SECURITY = { name: 'security-general', specialisations: [], concurrency: 1, capacity: 1 };
const OPENED = eventRecord(1, {}, { data: pullRequestEvent().data });
const ROUTED = [OPENED, distributionRecord(1, [SELF], { review: REVIEW })];
/** `/mindmesh review`, which relies on the task of the opening. */
const REQUESTED = distributionRecord(2, [], { kind: 'pr_commented', slots: [], review: { ...REVIEW, generals: [] } });
/** `/mindmesh review full`, which gets a task of its own. */
const REPEATED = distributionRecord(2, [SELF], { kind: 'pr_commented', review: REVIEW });
const EQUIPPED: Partial<NodeCard> = { models: ['openai/gpt'], asksGitHub: true, generals: [SECURITY] };
const announce = (card: Partial<NodeCard>) => cardRecord('self', { card: cardOf('self', { ...EQUIPPED, ...card }) });
const HAS_MODEL = announce({});
const RULES = { engine: 'offline-rules', degraded: 'no model is configured' } as const;

const done = (result: Partial<Result>) =>
  doneRecord(1, { result: { ...resultOf('read'), engine: 'model', review: NOTE, ...result } });
const doneAgain = (result: Partial<Result>) => doneRecord(2, { result: done(result).result });
const skip = (leftOut: string, more: Partial<Result> = {}) => done({ leftOut, review: undefined, ...more });

async function load(records: readonly MeshRecord[], pull = {}, isOffline = false): Promise<HeadReview> {
  const placed = records.map((record, seq) => place(SELF, epochNumber(1), seq, record));
  const journal = new MemoryJournal();
  for (const record of records) await journal.append(record);
  const current = { base: 'main', head: HEAD, isDraft: false, at: OPENED.at, ...pull };
  return loadHeadReview('acme/app#7', current, {
    journal,
    tables: await projected(placed),
    runtime: { wall: () => OPENED.at },
    isLongOffline: () => isOffline,
  });
}

const STATES: readonly (readonly [string, readonly MeshRecord[], string])[] = [
  ['a model read it', [done({ read: 'model' })], 'reviewed model'],
  ['a model of an older node read it', [done({})], 'reviewed model'],
  ['a model of the first release read it', [done({ review: undefined })], 'reviewed model'],
  ['a model answered without the diff', [done({ read: 'nothing' })], 'reviewed nothing'],
  ['a node without the forge answered a command', [done({ read: 'nothing', review: undefined })], 'reviewed nothing'],
  ['an older node found no relevant file', [done({ engine: 'offline-rules', passed: 'none' })], 'reviewed nothing'],
  ['an older node found the diff unchanged', [done({ engine: 'offline-rules' })], 'reviewed model'],
  ['rules read it in a mesh without a model', [done({ ...RULES, read: 'rules' })], 'reviewed rules'],
  ['rules read it in a mesh with a model', [HAS_MODEL, done({ ...RULES, read: 'rules' })], 'pending lost rules'],
  ['the model has no credential', [announce({ asksGitHub: undefined }), done(RULES)], 'pending no-node unequipped'],
  [
    'the model’s node does not run the reviewer',
    [announce({ generals: [] }), done(RULES)],
    'pending no-node unequipped',
  ],
  ['the model was removed', [HAS_MODEL, announce({ models: [] }), done(RULES)], 'pending no-node unequipped'],
  ['rules of an older node read it in such a mesh', [HAS_MODEL, done(RULES)], 'pending lost rules'],
  [
    'rules of the first release read it in such a mesh',
    [HAS_MODEL, done({ ...RULES, review: undefined })],
    'given-up incomplete rules',
  ],
  [
    'it was read against another base',
    [done({ review: { ...NOTE, base: { ref: 'next', sha: 'a' } } })],
    'pending lost',
  ],
  ['another head was read', [done({ review: { ...NOTE, head: 'c'.repeat(40) } })], 'pending lost'],
  ['a part was read', [done({ incomplete: { state: 'partial', cause: 'size' } })], 'given-up incomplete size'],
  ['a setting skipped it', [skip('reviews.labels')], 'skipped excluded reviews.labels'],
  ['a setting skipped it despite a request', [REQUESTED, skip('reviews.labels')], 'pending lost requested'],
  [
    'all its files are excluded, despite a request',
    [REQUESTED, skip('reviews.paths')],
    'skipped excluded reviews.paths',
  ],
  ['it was skipped as a draft, and is ready', [skip('reviews.drafts')], 'pending lost'],
  ['it failed too often', [deadRecord(1)], 'given-up dead'],
  [
    'it was cancelled',
    [sessionOrderRecord(1, { order: 'cancel', by: 'ada' }), deadRecord(1, { at: OPENED.at + 9_000 })],
    'given-up dead cancelled ada',
  ],
  ['it was read, and a second review failed too often', [done({}), REPEATED, deadRecord(2)], 'given-up dead'],
  [
    'it was read, and a second review was cancelled',
    [done({}), REPEATED, sessionOrderRecord(2, { order: 'cancel', by: 'ada' }), deadRecord(2)],
    'given-up dead cancelled ada',
  ],
  [
    'it was read, and a second review read a part',
    [done({}), REPEATED, doneAgain({ incomplete: { state: 'partial', cause: 'size' } })],
    'given-up incomplete size',
  ],
  ['it failed too often, and a second review read it', [deadRecord(1), REPEATED, doneAgain({})], 'reviewed model'],
  ['a model read it, and then rules', [done({}), REPEATED, doneAgain({ ...RULES, read: 'rules' })], 'reviewed model'],
  [
    'it was paused',
    [startedRecord(1), sessionOrderRecord(1, { order: 'pause', by: 'bob' })],
    'pending queued paused bob',
  ],
];

for (const [name, records, expected] of STATES) {
  test(`review state / ${name}: ${expected}`, async () => {
    const { state, generals } = await load([...ROUTED, ...records]);
    const words = [state.state, state.reason, state.cause, state.by, generals[0]?.read];
    assert.equal(words.filter(Boolean).join(' '), expected);
  });
}

test('review state / only an open task waits for an offline node, also before a node has accepted it', async () => {
  const stories = [[], [startedRecord(1)], [startedRecord(1), done({})]];
  const reviews = await Promise.all(stories.map((records) => load([...ROUTED, ...records], {}, true)));
  assert.deepEqual(
    reviews.map(({ state }) => [state.state, state.reason, state.cause].filter(Boolean).join(' ')),
    ['pending queued offline', 'pending running offline', 'reviewed'],
  );
});

test('review state / files for a maintainer hide neither a reviewer at work nor one that failed', async () => {
  const general = 'code-review-general';
  const slot = SlotIdSchema.parse(general);
  const slots = distributionRecord(2, [SELF]).slots.map((each) => ({ ...each, general, slot }));
  const other = distributionRecord(2, [SELF], {
    kind: 'pr_commented',
    slots,
    review: { ...REVIEW, generals: [general] },
  });
  const unjudged = { ...done({ incomplete: { state: 'partial', cause: 'fork-binary' } }), at: OPENED.at + 9_000 };
  const stories = [[], [other], [other, deadRecord(2, { slot })]];
  const reviews = await Promise.all(stories.map((records) => load([...ROUTED, ...records, unjudged])));
  assert.deepEqual(
    reviews.map(({ state }) => `${state.state} ${state.reason}`),
    ['pending incomplete', 'pending queued', 'given-up dead'],
  );
});

test('review state / a reply that no route sends to a reviewer does not exclude the pull request', async () => {
  const nobody = distributionRecord(1, [], { slots: [], review: { ...REVIEW, generals: [] } });
  const reply = {
    ...OPENED,
    event: { ...OPENED.event, kind: 'review_submitted', type: 'com.github.pull_request_review.submitted' },
  } as const;
  assert.equal((await load([OPENED, nobody])).state.reason, 'no-route');
  assert.equal((await load([reply, { ...nobody, kind: 'review_submitted' }])).state.reason, 'not-requested');
});

const DIST = digestPaths(['!dist/**']);
const readWithout = (excluded?: number) =>
  done({
    review: { ...NOTE, paths: DIST, otherFiles: excluded === undefined ? undefined : { excluded, skipped: 0, of: 2 } },
  });
const UNROUTED = distributionRecord(1, [], {
  slots: [],
  review: { ...REVIEW, generals: [] },
  unrouted: { routes: 'old', labels: digestLabels(['b', 'a']) },
});

type Present = Partial<ReviewedPull> & { readonly reviews?: string; readonly routes?: readonly string[] };
const EXCLUSIONS: readonly (readonly [string, MeshRecord, Present, string])[] = [
  [
    'the label is still there',
    skip('reviews.labels'),
    { reviews: 'labels: "!wip"', labels: ['wip'] },
    'holds reviews.labels',
  ],
  ['the label was removed', skip('reviews.labels'), { reviews: 'labels: "!wip"' }, 'ended'],
  [
    'the label was removed from a draft',
    skip('reviews.labels'),
    { reviews: 'drafts: false', draft: true },
    'holds reviews.drafts',
  ],
  ['reviews were enabled', skip('reviews.enabled'), {}, 'ended'],
  ['another setting excludes it now', skip('reviews.enabled'), { reviews: 'authors: "!ada"' }, 'holds reviews.authors'],
  ['the settings are unreadable', skip('reviews.enabled'), { reviews: 'paths: [["!x"]' }, 'unknown'],
  [
    'it is still paused',
    skip('reviews.pauseAfterCommits'),
    { reviews: 'pauseAfterCommits: 2' },
    'holds reviews.pauseAfterCommits',
  ],
  ['the pause was disabled', skip('reviews.pauseAfterCommits'), {}, 'ended'],
  [
    'the same paths exclude all files',
    skip('reviews.paths', { leftOutPaths: DIST }),
    { reviews: 'paths: "!dist/**"' },
    'holds reviews.paths',
  ],
  [
    'other paths apply to a skip',
    skip('reviews.paths', { leftOutPaths: DIST }),
    { reviews: 'paths: "!out/**"' },
    'ended',
  ],
  ['no paths apply to the skip of an older node', skip('reviews.paths'), {}, 'ended'],
  ['the same paths exclude some files', readWithout(1), { reviews: 'paths: "!dist/**"' }, 'holds'],
  [
    'a label was added after the review',
    readWithout(1),
    { reviews: 'paths: "!dist/**", labels: "!wip"', labels: ['wip'] },
    'holds',
  ],
  ['some files are no longer excluded', readWithout(1), {}, 'ended security-general'],
  ['the paths of an older node’s review changed', readWithout(), {}, 'ended security-general'],
  ['the paths changed, but had excluded nothing', readWithout(0), {}, 'not needed'],
  ['no setting applied', done({}), { reviews: 'enabled: false' }, 'not needed'],
  ['routes and labels are the same', UNROUTED, { labels: ['a', 'b'], routes: ['new', 'old'] }, 'holds'],
  ['no orchestrator reports its routes', UNROUTED, { labels: ['a', 'b'] }, 'holds'],
  ['the labels of an unrouted pull request changed', UNROUTED, { labels: ['a'], routes: ['old'] }, 'ended'],
  ['the routes changed', UNROUTED, { labels: ['a', 'b'], routes: ['new'] }, 'ended'],
];

for (const [name, record, { reviews = '', routes = [], ...present }, expected] of EXCLUSIONS) {
  test(`exclusions / ${name}: ${expected}`, async () => {
    const review = await load(record === UNROUTED ? [OPENED, record] : [...ROUTED, record]);
    const pull = { draft: false, base: 'main', author: 'ada', labels: [], ...present };
    const status = checkExclusions(review, {
      settings: readRepositorySettings(`reviews: { ${reviews} }`),
      pull,
      routes,
    });
    const detail = status.is === 'ended' ? status.partial.map(({ general }) => general) : [Object(status).setting];
    assert.equal(reliesOnExclusions(review) ? [status.is, ...detail].join(' ').trim() : 'not needed', expected);
  });
}

for (const [name, commit, generals, expected] of [
  ['a recent request', { at: 10 }, [], false],
  ['an old request without its decision', { at: 9 }, [{ since: 11, end: {} }], true],
  ['an old request with one result missing', { at: 9, generals: [] }, [{ since: 11, end: {} }, { since: 9 }], true],
  ['an old request with old results', { at: 9, generals: [] }, [{ since: 9, end: {} }], true],
  ['an old request that has ended recently', { at: 9, generals: [] }, [{ since: 11, end: {} }], false],
] as const) {
  test(`review state / whether a young node may know only a part of ${name}`, async () => {
    const review = { commit, generals, events: [] } as unknown as HeadReview;
    assert.equal(isPartlyKnown(review, { knownSince: 10, tables: await projected([]) }), expected);
  });
}
