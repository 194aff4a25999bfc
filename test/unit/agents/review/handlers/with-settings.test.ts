import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatIncompleteNotice } from '../../../../../agents/context/markdown/incomplete.ts';
import { loadSettingsWithProblems } from '../../../../../agents/context/settings/repository-settings.ts';
import { PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { renderTask } from '../../../../../daemon/commands/cli/views/task.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { meshEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, storyOn, until } from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel, type Turn } from '../../../../fakes/scripted-model.ts';
import { EXPLAIN_MODEL, NOW } from '../../../daemon/commands/cli/fixture-views.ts';
import { errorPattern } from '../../../error-pattern.ts';

const changed = (path: string): ChangedFile => {
  return { path, status: 'modified', additions: 1, deletions: 0, patch: `@@ -1 +1,2 @@\n a\n+new in ${path}` };
};

interface Reviewed {
  readonly settings?: string;
  readonly event?: MeshEvent;
  readonly files?: readonly string[];
  readonly turns?: readonly Turn[];
  readonly forge?: MemoryForge;
}

/** One general's whole way with an event, in a repository with these settings. */
async function reviewed({ settings, event = pullRequestEvent(), files = ['src/a.ts'], ...rest }: Reviewed) {
  const content = {
    ...(settings !== undefined && { files: { '.mindmesh.yaml': settings } }),
    changed: files.map(changed),
  };
  const forge = rest.forge ?? new MemoryForge(content);
  const model = new ScriptedModel(...(rest.turns ?? [ANSWER]));
  const world = new OutsideWorld();
  const node = await bootGeneral({ model, forge, world });
  await node.general.start();
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const done = (await recordsOn(node.disk)).find((record) => record.type === 'done');
  assert.ok(done?.type === 'done');
  return { model, forge, world, result: done.result };
}

test('general / settings / an excluded pull request costs no request to a model, and its result says why', async () => {
  const { model, world, result } = await reviewed({
    forge: new MemoryForge({ files: { '.mindmesh.yaml': 'reviews:\n  drafts: no' }, pullRequest: { draft: true } }),
    event: pullRequestEvent({ draft: true }),
  });
  assert.equal(model.requests.length, 0);
  assert.equal(world.writes, 0);
  assert.equal(result.leftOut, 'reviews.drafts');
  assert.equal(
    result.answer.summary,
    'Not reviewed: reviews.drafts excludes this pull request, because it is a draft.',
  );
});

test('general / settings / a draft that is ready by the time of its task is reviewed', async () => {
  const { model } = await reviewed({ settings: 'reviews:\n  drafts: no', event: pullRequestEvent({ draft: true }) });
  assert.equal(model.requests.length, 1);
});

test('general / settings / without a file everything is reviewed', async () => {
  const { model, result } = await reviewed({});
  assert.equal(model.requests.length, 1);
  assert.deepEqual([result.leftOut, result.notes], [undefined, undefined]);
});

test('general / settings / a person who asks for a review gets one', async () => {
  const { pullRequest } = pullRequestEvent({ draft: true }).data;
  const comment = { id: 1, body: '/mindmesh review', author: 'octocat', url: '' };
  const event = meshEvent({ kind: 'pr_commented', data: { ...(pullRequest && { pullRequest }), comment } });
  const { model } = await reviewed({ settings: 'reviews: off', event });
  assert.equal(model.requests.length, 1);
});

test('general / settings / the end of a pull request is not a review', async () => {
  const event = pullRequestEvent({ state: 'closed', merged: true }, { kind: 'pr_merged' });
  const { model } = await reviewed({ settings: 'reviews: off', event });
  assert.equal(model.requests.length, 1);
});

test('general / settings / mistakes in the file stop no review, and are listed with the result', async () => {
  const { model, result } = await reviewed({ settings: 'reviews:\n  drafts: perhaps\n' });
  assert.equal(model.requests.length, 1);
  assert.deepEqual(result.notes, ['.mindmesh.yaml:2: reviews.drafts: must be on or off, not text']);
});

test('general / settings / the file may end in .yml', async () => {
  const forge = new MemoryForge({ files: { '.mindmesh.yml': 'reviews: off' } });
  assert.equal((await reviewed({ forge })).result.leftOut, 'reviews.enabled');
});

const BROKEN = 'reviews:\n\tpaths: "!keys/"';

test('general / settings / with unknown exclusions no model is asked, and the review is owed', async () => {
  const { model, result } = await reviewed({ settings: BROKEN, files: ['src/a.ts', 'keys/a.pem'] });
  assert.equal(model.requests.length, 0);
  const { state, cause, problem, retryAt } = result.incomplete ?? {};
  assert.deepEqual(
    [state, cause, problem],
    ['not-done', 'settings', '.mindmesh.yaml:2: is indented with a tab: use spaces'],
  );
  assert.notEqual(retryAt, undefined);
});

test('general / settings / a file that the forge refuses may exclude anything', async () => {
  class Refusing extends MemoryForge {
    override file(): Promise<never> {
      return Promise.reject(new MeshError('not-allowed', { who: 'this token', action: 'read contents' }));
    }
  }
  const { model, result } = await reviewed({ forge: new Refusing({ changed: [changed('keys/a.pem')] }) });
  assert.deepEqual([model.requests.length, result.incomplete?.cause], [0, 'settings']);
});

/** Has settings only at the head of the pull request. */
class ForgeWithNewSettings extends MemoryForge {
  readonly #read: () => string;

  constructor(read: () => string) {
    super({ changed: [changed('.mindmesh.yaml'), changed('keys/a.pem')] });
    this.#read = read;
  }

  override async file({ path, ref }: { path: string; ref?: string }) {
    const isNew = path === '.mindmesh.yaml' && ref === pullRequestEvent().data.pullRequest?.head.sha;
    return new MemoryForge({ files: isNew ? { [path]: this.#read() } : {} }).file({ path });
  }
}

test('general / settings / the task fails and can be retried if the forge refuses the settings of the change (T17)', async () => {
  const forge = new ForgeWithNewSettings(() => {
    throw new MeshError('not-allowed', { who: 'this token', action: 'read contents' });
  });
  const model = new ScriptedModel(ANSWER);
  const node = await bootGeneral({ model, forge });
  await node.general.start();
  const event = pullRequestEvent();
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  await until('it has failed', async () => (await storyOn(node.disk)).includes('failed'));
  const failed = (await recordsOn(node.disk)).find((record) => record.type === 'failed');
  assert.ok(failed?.type === 'failed');
  assert.deepEqual([failed.code, failed.final, model.requests.length], ['not-allowed', undefined, 0]);
});

test('general / settings / a change with a mistake that may hide an exclusion shows no file to a model (T17)', async () => {
  const { model, result } = await reviewed({ forge: new ForgeWithNewSettings(() => BROKEN) });
  assert.doesNotMatch(JSON.stringify(model.requests), /new in/);
  assert.equal(result.incomplete?.cause, 'own-exclusion');
});

/** Has settings only at the base commit, as while the forge lags behind their first push. */
function createForgeWithBaseSettings(settings: string, paths: readonly string[]): MemoryForge {
  const atBase = new MemoryForge({ files: { '.mindmesh.yaml': settings } });
  return Object.assign(new MemoryForge({ changed: paths.map(changed) }), {
    // The tip that the forge shows lacks the base commit.
    compare: async () => ({ commits: { items: [{ sha: 'base' }], cut: false }, files: { items: [], cut: false } }),
    file: async ({ path, ref }: { path: string; ref?: string }) =>
      ref === pullRequestEvent().data.pullRequest?.base.sha ? atBase.file({ path }) : undefined,
  });
}

const EXCLUDES_KEYS = 'reviews:\n  paths: ["!keys/**"]';

for (const [what, settings] of Object.entries({ 'an exclusion': EXCLUDES_KEYS, 'a mistake': BROKEN }))
  test(`general / settings / ${what} that only the base commit has withholds files, and excuses none (T17)`, async () => {
    const { model, result } = await reviewed({
      forge: createForgeWithBaseSettings(settings, ['src/a.ts', 'keys/a.txt']),
    });
    assert.doesNotMatch(JSON.stringify(model.requests), /new in keys/);
    assert.ok(result.incomplete);
    assert.match(formatIncompleteNotice(result.incomplete, String), /base commit.*keys\/a\.txt.*`\/mindmesh review`/);
  });

test('general / settings / an exclusion at the base commit does not hold a change of other files', async () => {
  const { model, result } = await reviewed({ forge: createForgeWithBaseSettings(EXCLUDES_KEYS, ['src/a.ts']) });
  assert.match(JSON.stringify(model.requests), /new in src\/a\.ts/);
  assert.equal(result.incomplete, undefined);
});

test('general / settings / while the forge is unavailable, the task waits for the file', async () => {
  class Away extends MemoryForge {
    override file(): Promise<never> {
      return Promise.reject(new MeshError('github-unavailable', { request: 'GET x', problem: '502' }));
    }
  }
  const site = {
    repository: 'acme/app',
    forge: new Away(),
    reviewDefaults: NO_REVIEW_DEFAULTS,
    signal: new AbortController().signal,
  };
  await assert.rejects(loadSettingsWithProblems(site), { code: 'github-unavailable' });
});

test('general / settings / with unknown exclusions no tool reads a file, also outside a review', async () => {
  const event = pullRequestEvent({ state: 'closed', merged: true }, { kind: 'pr_merged' });
  const forge = new MemoryForge({
    files: { '.mindmesh.yaml': BROKEN, 'keys/a.pem': 'new in the file' },
    changed: [changed('keys/a.pem')],
  });
  const calls = [
    { id: '1', name: 'read_diff', arguments: '{}' },
    { id: '2', name: 'read_file', arguments: '{"path":"keys/a.pem"}' },
  ];
  const { model } = await reviewed({ event, forge, turns: [{ text: '', calls }, ANSWER] });
  const told = JSON.stringify(model.requests[1]?.messages);
  assert.equal(
    told.match(new RegExp(errorPattern('exclusions-unknown', { repository: 'acme/app', problem: '' }), 'g'))?.length,
    2,
  );
  assert.doesNotMatch(told, /new in/);
});

const READ: Turn = { text: '', calls: [{ id: '1', name: 'read_diff', arguments: '{}' }] };

test('general / settings / excluded files are not shown to the model', async () => {
  const { model } = await reviewed({
    settings: 'reviews:\n  paths: "!dist/**"',
    files: ['src/a.ts', 'dist/a.js'],
    turns: [READ, ANSWER],
  });
  const told = JSON.stringify(model.requests[1]?.messages);
  assert.match(told, /new in src\/a\.ts/);
  assert.doesNotMatch(told, /dist\/a\.js/);
});

test('general / settings / explain names the files that cost most, and the setting that excludes them', async () => {
  const sized = (path: string, lines: number) => ({
    ...changed(path),
    patch: `@@ -0,0 +1,${lines} @@\n${'+1234567890123456,\n'.repeat(lines).trimEnd()}`,
  });
  const files = [changed('src/a.ts'), sized('src/b.ts', 600), sized('data/a.txt', 1_000), sized('yarn.lock', 2_000)];
  const explain = async (settings: string) => {
    const forge = new MemoryForge({ files: { '.mindmesh.yaml': settings }, changed: files });
    const { result } = await reviewed({ forge, turns: [ANSWER, ANSWER, ANSWER] });
    const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
    return renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: 200, now: NOW }).replaceAll(
      /\s+/g,
      ' ',
    );
  };
  assert.match(
    await explain(''),
    /cost most: data\/a\.txt \(19 kB\), src\/b\.ts \(11 kB\); .*"!PATH" in reviews\.paths/,
  );
  assert.match(await explain('reviews:\n  paths: "!data/a.txt"'), /cost most: src\/b\.ts \(11 kB\);/);
});

test('general / settings / a change of excluded files alone is not reviewed', async () => {
  const { model, result } = await reviewed({ settings: 'reviews:\n  paths: src/**', files: ['docs/a.md'] });
  assert.equal(model.requests.length, 0);
  assert.equal(result.leftOut, 'reviews.paths');
});

test('general / settings / a truncated list of excluded files does not exclude the change', async () => {
  class Truncating extends MemoryForge {
    override async changedFiles() {
      return { items: [changed('docs/a.md')], cut: true };
    }
  }
  const forge = new Truncating({ files: { '.mindmesh.yaml': 'reviews:\n  paths: src/**' } });
  const { result } = await reviewed({ forge });
  assert.equal(result.leftOut, undefined);
  assert.notEqual(result.incomplete, undefined);
});

test('general / settings / the commits are counted if the event of a push does not report them', async () => {
  const { data } = pullRequestEvent({ commits: undefined });
  const leftOutOf = async (count: number, facts = {}) => {
    const forge = new MemoryForge({ files: { '.mindmesh.yaml': 'reviews:\n  pauseAfterCommits: 2' } });
    const items = Array.from({ length: count }, (_, i) => ({ sha: `${i}`, message: '', author: 'ada' }));
    Object.assign(forge, { commits: async () => ({ items, cut: false }) });
    const event = meshEvent({
      kind: 'pr_updated',
      type: 'com.github.pull_request.synchronize',
      data: { ...data, facts },
    });
    return (await reviewed({ forge, event })).result.leftOut;
  };
  assert.deepEqual(
    [await leftOutOf(2), await leftOutOf(3), await leftOutOf(3, { firstReview: true })],
    [undefined, 'reviews.pauseAfterCommits', undefined],
  );
});
