import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  fetchSettingsFile,
  loadSettingsWithProblems,
} from '../../../../../agents/context/settings/repository-settings.ts';
import { SharedReads } from '../../../../../agents/context/task/shared-reads.ts';
import { createStepContext, type StepContext } from '../../../../../agents/context/task/step-context.ts';
import { readPublished } from '../../../../../agents/review/publishing/published.ts';
import { isHeadCurrent, startReview } from '../../../../../agents/review/reviewing.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import type { ForgeRead } from '../../../../../roles/ports/forge/share-read.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { pullRequestEvent, pushEvent } from '../../../../fakes/events.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { effectRecord, eventId, eventRecord, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { PullWorld } from '../../../../fakes/review-node.ts';
import { HEADS } from '../../../../fakes/reviews.ts';

const FILE = '.mindmesh.yaml';
const OPENED = pullRequestEvent({}, { id: eventId(1) });
const THREAD = { id: 't', remark: 'r', isResolved: false, isAnswered: false, path: 'a', head: HEADS[0], text: 'A' };
const { signal } = new AbortController();

async function startNode() {
  const world = new PullWorld();
  world.threads.push(THREAD);
  const { replica: journal, disk: tables, runtime, meter, card } = await startedNode('a');
  const reads = new SharedReads({ journal, runtime });
  const ours = async () => {
    world.forge.asked.push('threads');
    return [...world.threads];
  };
  const access = { forge: world.forge, threads: { ...world.published, ours }, reads };
  const parts = { ...defaultParts(card), ...access, journal, tables, runtime, meter, templates: { render: String } };
  const general = { name: 'security-general', specialisations: [], concurrency: 1, capacity: 1 };
  /** Each call stands for another general. */
  const step = (event = OPENED) => {
    const assignment = { eventId: event.id, slot: SLOT, attempt: 1, isRepeat: false };
    return createStepContext({ general, event, assignment, signal }, parts);
  };
  const receive = (event: MeshEvent, number = 2) =>
    journal.append({ ...eventRecord(number), event: { ...event, id: eventId(number) } });
  return { world, journal, runtime, step, receive, share: reads.forEvent(OPENED) };
}

async function readThread({ task, toolContext, parts }: StepContext) {
  const at = { repository: 'acme/app', number: 7 };
  return (await readPublished(at, task.event, parts.threads, signal, toolContext.share)).threads[0];
}

interface Change {
  apply(world: PullWorld): void;
  readonly event: MeshEvent;
  isSeen(step: StepContext): Promise<boolean>;
}

const CHANGES: Readonly<Record<string, Change>> = {
  'a push': {
    apply: (world) => Object.assign(world.pull, { head: { ref: 'work', sha: HEADS[1] } }),
    event: pullRequestEvent(
      { head: { ...OPENED.data.pullRequest?.head, ref: 'work', sha: HEADS[1] } },
      { kind: 'pr_updated' },
    ),
    isSeen: async (step) => (await startReview(step))?.reviewing?.head === HEADS[1],
  },
  'a close': {
    apply: (world) => Object.assign(world.pull, { state: 'closed' }),
    event: pullRequestEvent({ state: 'closed' }, { kind: 'pr_closed' }),
    isSeen: async (step) => (await startReview(step))?.leftOut === 'closed',
  },
  'a changed settings file': {
    apply: (world) => Object.assign(world.files, { [FILE]: 'reviews: off' }),
    event: pushEvent(),
    isSeen: async ({ toolContext }) => !(await loadSettingsWithProblems(toolContext)).settings.reviews.enabled,
  },
  'a resolved thread': {
    apply: (world) => world.threads.fill({ ...THREAD, isResolved: true }),
    event: pullRequestEvent({}, { kind: 'pr_updated', type: 'com.github.pull_request_review_thread.resolved' }),
    isSeen: async (step) => (await readThread(step))?.isResolved === true,
  },
  'a new comment': {
    apply: (world) => world.threads.fill({ ...THREAD, isAnswered: true }),
    event: pullRequestEvent({}, { kind: 'review_commented' }),
    isSeen: async (step) => (await readThread(step))?.isAnswered === true,
  },
};

for (const [name, { apply, event, isSeen }] of Object.entries(CHANGES)) {
  const startChanged = async () => {
    const node = await startNode();
    assert.equal(await isSeen(node.step()), false);
    apply(node.world);
    return node;
  };

  test(`general / shared reads / ${name} is seen as soon as its event is in the log`, async () => {
    const { step, receive } = await startChanged();
    await receive(event);
    assert.ok(await isSeen(step()));
  });

  test(`general / shared reads / ${name} without an event is seen for any other event, and after 30 s`, async () => {
    const { step, runtime } = await startChanged();
    assert.ok(await isSeen(step({ ...OPENED, id: eventId(3) })));
    await runtime.advance(30_001);
    assert.ok(await isSeen(step()));
  });
}

test('general / shared reads / the generals of an event read once, whatever happens elsewhere', async () => {
  const { world, step, receive } = await startNode();
  await Promise.all([startReview(step()), startReview(step())]);
  await receive(OPENED, 1);
  await receive(pullRequestEvent({ number: 8 }, { subject: 'acme/app#8' }));
  await receive(pushEvent({}, { repository: 'acme/other', subject: 'acme/other@main' }), 3);
  await startReview(step());
  // The adapters cache diffs by their commits.
  const asked = world.forge.asked.filter((name) => name !== 'changedFiles');
  // Those of the default branch, and those of the base commit.
  const settings = [`file ${FILE}`, 'file .mindmesh.yml'];
  assert.deepEqual(asked, ['pullRequest', ...settings, ...settings, 'threads', 'paths']);
});

test('general / shared reads / the check before a write sees a push or a close that no event has reported', async () => {
  for (const change of [CHANGES['a push'], CHANGES['a close']]) {
    const { world, step } = await startNode();
    const reviewing = (await startReview(step()))?.reviewing ?? assert.fail('no review');
    assert.ok(await isHeadCurrent(reviewing, step()));
    change?.apply(world);
    assert.equal(await isHeadCurrent(reviewing, step()), false);
  }
});

for (const repository of ['acme/app', 'acme/renamed']) {
  test(`general / shared reads / our own write to the pull request is seen, as ${repository}`, async () => {
    const { world, journal, step } = await startNode();
    await readThread(step());
    world.threads.fill({ ...THREAD, isResolved: true });
    await journal.append(effectRecord(1, { target: { repository, number: 7 } }));
    assert.equal((await readThread(step()))?.isResolved, true);
  });
}

test('general / shared reads / a denied read of the settings is not kept', async () => {
  const { share } = await startNode();
  const denied = new MeshError('github-forbidden', { request: 'GET', problem: 'no' });
  const source = { repository: 'acme/app', share, reviewDefaults: NO_REVIEW_DEFAULTS, signal };
  const forge = Object.assign(new MemoryForge(), { file: () => Promise.reject(denied) });
  assert.ok((await loadSettingsWithProblems({ ...source, forge })).settings.reviews.enabled);
  const granted = new MemoryForge({ files: { [FILE]: 'reviews: off' } });
  assert.equal((await loadSettingsWithProblems({ ...source, forge: granted })).settings.reviews.enabled, false);
});

/** A read whose requests the test answers. */
function createSlowRead() {
  const requests: (PromiseWithResolvers<string> & { readonly signal: AbortSignal })[] = [];
  const run = (signal: AbortSignal) => {
    const response = Promise.withResolvers<string>();
    requests.push({ ...response, signal });
    return response.promise;
  };
  return { requests, read: { key: 'slow', of: 'subject', run } satisfies ForgeRead<string> };
}

test('general / shared reads / a response from before a change serves no caller that comes after it', async () => {
  const { share, receive } = await startNode();
  const { requests, read } = createSlowRead();
  const before = share(read, signal);
  await receive(pullRequestEvent({}, { kind: 'pr_closed' }));
  const after = share(read, signal);
  requests[1]?.resolve('new');
  requests[0]?.resolve('old');
  assert.deepEqual([await before, await after, await share(read, signal)], ['old', 'new', 'new']);
});

test('general / shared reads / a request is cancelled only when its last caller aborts', async () => {
  const { share } = await startNode();
  const { requests, read } = createSlowRead();
  const [alone, first] = [new AbortController(), new AbortController()];
  const abandoned = share(read, alone.signal);
  alone.abort(new Error('alone'));
  await assert.rejects(abandoned, /alone/);
  const [aborted, waiting] = [share(read, first.signal), share(read, signal)];
  first.abort(new Error('first'));
  await assert.rejects(aborted, /first/);
  assert.deepEqual(
    requests.map((each) => each.signal.aborted),
    [true, false],
  );
  requests[1]?.resolve('result');
  assert.equal(await waiting, 'result');
});

test('shared reads / the settings of a commit outlast a push and serve other events, unlike those of a branch', async () => {
  const { world, step, receive } = await startNode();
  const read = async (ref: string, event: MeshEvent) => {
    const { repository, share } = step(event).toolContext;
    return (await fetchSettingsFile({ repository, forge: world.forge, share, signal }, ref))?.path;
  };
  for (const ref of ['main', HEADS[0]]) assert.equal(await read(ref, OPENED), undefined);
  Object.assign(world.files, { [FILE]: 'reviews: off' });
  await receive(pushEvent());
  const requests = world.forge.asked.length;
  assert.equal(await read(HEADS[0], { ...OPENED, id: eventId(3) }), undefined);
  assert.equal(world.forge.asked.length, requests);
  assert.equal(await read('main', OPENED), FILE);
});
