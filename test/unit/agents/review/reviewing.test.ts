import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createStepContext, pinToHead } from '../../../../agents/context/task/step-context.ts';
import { encodeProgress } from '../../../../agents/repository/diff/progress.ts';
import { digestPaths } from '../../../../agents/repository/diff/review-scope.ts';
import { loadReviewScope } from '../../../../agents/repository/diff/scope.ts';
import { getBaseline } from '../../../../agents/review/baseline.ts';
import { buildReviewResult } from '../../../../agents/review/note.ts';
import { ReviewSessionSchema, startReview } from '../../../../agents/review/reviewing.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { ManifestSchema } from '../../../../protocols/manifest.ts';
import { type Analysis, NO_USAGE } from '../../../../roles/general/workflow/analysis.ts';
import type { ChangedFile, CommitRange, Comparison, Forge } from '../../../../roles/ports/forge/forge.ts';
import { defaultParts } from '../../../fakes/agent-parts.ts';
import { meshEvent, pullRequestEvent } from '../../../fakes/events.ts';
import { ManualClock } from '../../../fakes/manual-runtime.ts';
import { eventId } from '../../../fakes/records.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const PUSHED = { kind: 'pr_updated', type: 'com.github.pull_request.synchronize' } as const;
const NEW_FILE = {
  path: 'src/login.ts',
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -3 +3,2 @@\n c\n+news',
} as const;
const OLD_FILE = { ...NEW_FILE, status: 'added', additions: 3, patch: '@@ -0,0 +1,3 @@\n+a\n+b\n+c' } as const;
const GROWN_FILE = { ...OLD_FILE, additions: 4, patch: '@@ -0,0 +1,4 @@\n+a\n+b\n+c\n+news' } as const;
const compared = (over: Partial<Comparison> = {}): Comparison => {
  const commits = { items: [{ sha: SECOND, message: 'More', author: 'octocat' }], cut: false };
  return { commits, files: { items: [NEW_FILE], cut: false }, ...over };
};

interface Given {
  readonly role?: string;
  readonly event?: MeshEvent;
  readonly head?: string;
  readonly compare?: () => Comparison;
  /** The files of the pull request at a head. */
  readonly files?: (head: string | undefined) => readonly ChangedFile[];
  /** How the first commit was reviewed. */
  readonly first?: Said;
  /** What the forge answers to everything. */
  readonly refuse?: () => Promise<never>;
}

/** What a general looks at, after it and architecture have reviewed the first commit. */
async function begin({
  role = 'security',
  event = pullRequestEvent({}, { id: eventId(9), ...PUSHED }),
  head = SECOND,
  compare = compared,
  files = (at) => [at === FIRST ? OLD_FILE : GROWN_FILE],
  first,
  refuse,
}: Given = {}) {
  const world = new PullWorld();
  const node = await reviewNode('a', { clock: new ManualClock(), world });
  await asks(node, 1, [role, 'architecture']);
  await says(node, 1, role, { findings: [FAULT], ...first });
  await says(node, 1, 'architecture', { findings: [{ ...FAULT, title: 'A circle', line: 3 }] }, true);
  world.pull.head = { ref: 'work', sha: head };
  const forge: Forge = Object.assign(world.forge, {
    compare: refuse ?? (async () => compare()),
    changedFiles: async ({ commits }: { commits?: CommitRange }) => ({ items: files(commits?.head), cut: false }),
    ...(refuse && { pullRequest: refuse, changedFiles: refuse, file: refuse }),
  });
  const manifest = ManifestSchema.parse({
    name: `${role}-general`,
    title: 'Security',
    specialisations: ['s'],
    looksAt: ['all'],
    output: 'review',
    appliesTo: { paths: ['**', 'yarn.lock'] },
  });
  const parts = {
    journal: node.replica,
    tables: node.disk,
    runtime: node.runtime,
    meter: node.meter,
    forge,
    templates: { render: (name: string) => name },
    manifests: new Map([[manifest.name, manifest]]),
  };
  const general = { name: manifest.name, specialisations: [], concurrency: 1, capacity: 1 };
  const assignment = { eventId: event.id, slot: reviewOf(role, []).slot, attempt: 1, isRepeat: false };
  const context = { general, event, assignment, signal: new AbortController().signal };
  const step = createStepContext(context, { ...defaultParts(node.card), ...parts });
  const begun = await startReview(step);
  return {
    step,
    ...begun,
    scope: await loadReviewScope(pinToHead(step, begun?.reviewing).toolContext, getBaseline(begun?.reviewing)),
  };
}

test('review / reviewing / after new commits the model gets the changes, its own open remarks by id, and those of others', async () => {
  const { reviewing, scope } = await begin();
  const { head, news = '', earlier = [] } = reviewing ?? {};
  assert.equal(head, SECOND);
  assert.deepEqual([scope?.since, scope?.files], [FIRST, [NEW_FILE]]);
  const [own] = earlier;
  assert.match(news, new RegExp(`<<<OPEN \\w+\\n.*"id": "${own?.id}".*Compares with ==.*OPEN \\w+>>>`, 's'));
  assert.match(news, /<<<KNOWN \w+\n.*A circle.*KNOWN \w+>>>/s);
  assert.doesNotMatch(/<<<OPEN.*OPEN \w+>>>/s.exec(news)?.[0] ?? '', /A circle/);
});

test('review / reviewing / after new commits the general that writes the verdict gets its earlier summary', async () => {
  const { reviewing } = await begin({ role: 'code-review' });
  assert.match(reviewing?.news ?? '', /describe the whole pull request.*\n<<<SUMMARY \w+\n.*"summary": "[^"]/s);
  assert.doesNotMatch((await begin()).reviewing?.news ?? '', /SUMMARY/);
});

test('review / reviewing / an unchanged lock file is read once after it has been named', async () => {
  const files = () => [OLD_FILE, { ...OLD_FILE, path: 'yarn.lock' }];
  const { skip, scope } = await begin({ files });
  assert.deepEqual([skip, scope?.files.at(-1)?.isNamed], [undefined, true]);
  const again = await begin({
    files,
    compare: () => compared({ hasDiverged: true }),
    first: { note: { named: digestPaths(['yarn.lock']) } },
  });
  assert.match(again.skip ?? '', /change nothing that the reviewers read/);
});

const PARTIAL = { state: 'partial', cause: 'answer' } as const;

test('review / reviewing / a checkpoint never names a partial review as the last complete one', async () => {
  const note = { progress: encodeProgress([OLD_FILE], []) };
  const { reviewing, scope } = await begin({ first: { incomplete: PARTIAL, note } });
  assert.deepEqual([reviewing?.since, scope?.files], [undefined, [NEW_FILE]]);
});

const WHOLE: readonly { id: string; given: Given }[] = [
  { id: 'history was rewritten', given: { compare: () => compared({ hasDiverged: true }) } },
  {
    id: 'the commit it knew is gone',
    given: {
      files: (head) => {
        if (head === FIRST) throw new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' });
        return [GROWN_FILE];
      },
    },
  },
  { id: 'its last review was partial, and does not record what it read', given: { first: { incomplete: PARTIAL } } },
  {
    id: 'its last review was partial, and saw other files at the same commit',
    given: { first: { incomplete: PARTIAL, note: { progress: encodeProgress([{ ...OLD_FILE, path: 'a.ts' }], []) } } },
  },
  { id: 'rules made its last review', given: { first: { engine: 'offline-rules', degraded: 'no model' } } },
  { id: 'its last review left out other paths', given: { first: { note: { paths: 'of other patterns' } } } },
  { id: 'somebody asks for all of it', given: { event: comment('/mindmesh review full') } },
  { id: 'somebody asks for a commit that it knows', given: { event: comment('/mindmesh review'), head: FIRST } },
  {
    id: 'it is replayed',
    given: { event: { ...pullRequestEvent({}, { id: eventId(9) }), causationid: eventId(1) }, head: FIRST },
  },
];
for (const { id, given } of WHOLE) {
  test(`review / reviewing / the whole change is reviewed if ${id}`, async () => {
    const { reviewing, skip, scope } = await begin(given);
    assert.equal(skip, undefined);
    assert.deepEqual(scope?.files, scope?.change);
    assert.match(reviewing?.news ?? '', /OPEN/, 'what is open is told all the same');
  });
}

function comment(body: string): MeshEvent {
  const issue = { number: 7, title: '', body: '', url: '', state: 'open', author: 'octocat', labels: [], comments: 1 };
  const data = { issue: { ...issue, isPullRequest: true }, comment: { id: 1, body, author: 'octocat', url: '' } };
  return meshEvent({ id: eventId(9), kind: 'pr_commented', type: 'com.github.issue_comment.created', data });
}

test('review / reviewing / without access to the repository, the review uses the event alone', async () => {
  const refuse = () => Promise.reject(new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' }));
  const { reviewing } = await begin({ refuse });
  assert.equal(reviewing?.head, 'b'.repeat(40));
});

test('review / reviewing / without new changes there is no request to a model', async () => {
  const files = { items: [{ ...NEW_FILE, path: 'other.ts' }], cut: false };
  assert.match((await begin({ head: FIRST })).skip ?? '', /commit is already reviewed/);
  const merged = await begin({ compare: () => compared({ files }), files: () => [OLD_FILE] });
  assert.match(merged.skip ?? '', /change nothing that the reviewers read/);
  assert.equal(merged.reviewing?.head, SECOND, 'it counts as looked at');
});

test('review / reviewing / a model settles only remarks that it was shown, rules settle what they no longer find', async () => {
  const { step, reviewing } = await begin();
  const [own, other] = reviewing?.earlier ?? [];
  const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const says = async (
    engine: 'model' | 'offline-rules',
    settled: string[],
    isByRules = false,
    how: Partial<Analysis> = {},
  ) => {
    const answer = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9, settled };
    const earlier = (reviewing?.earlier ?? []).map((each) => ({ ...each, isByRules }));
    const told = await buildReviewResult({ answer, engine, usage, ...how }, { head: SECOND, earlier, news: '' }, step);
    return told.answer.settled;
  };
  assert.deepEqual(await says('model', [own?.id ?? '', other?.id ?? '', 'ffffff']), [own?.id]);
  assert.deepEqual(await says('offline-rules', []), undefined);
  const ran = { degraded: 'no model is configured' };
  assert.deepEqual(await says('offline-rules', [], true, ran), [own?.id]);
  assert.equal(await says('offline-rules', [], true), undefined, 'after an empty commit no rule has run');
  const blind = { ...ran, incomplete: { state: 'not-done', cause: 'diff' } } as const;
  assert.equal(await says('offline-rules', [], true, blind), undefined);
});

test('review / reviewing / a finding of rules with the title of 17d5b54b is neither settled nor posted again', async () => {
  const at = { severity: 'high', where: 'src/login.ts', line: 2 } as const;
  const released = {
    ...at,
    title: 'Words of others become part of a script',
    detail:
      'Anybody who can write `github.head_ref` can inject commands. Pass it to the script as a variable in `env` and read that.',
  };
  const byRules = { engine: 'offline-rules', degraded: 'no model is configured' } as const;
  const { step, reviewing } = await begin({ first: { ...byRules, findings: [released] } });
  assert.ok(reviewing !== undefined);
  const findings = [{ ...at, title: 'Script injection through the branch name', detail: 'Reworded too.' }];
  const answer = { summary: '', findings, recommendations: [], confidence: 0.5 };
  const checkpoint = {
    ...reviewing,
    earlier: reviewing.earlier.map((each) => (each.isOwn ? { ...each, title: released.title } : each)),
  };
  for (const session of [reviewing, ReviewSessionSchema.parse(checkpoint)]) {
    const result = await buildReviewResult({ ...byRules, answer, usage: NO_USAGE }, session, step);
    assert.deepEqual([result.answer.settled, result.review?.repeats], [undefined, { 0: reviewing.earlier[0]?.id }]);
  }
});
