import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import * as z from 'zod';
import { createGitHubAddresses } from '../../daemon/adapters/forges/github/addresses.ts';
import { CheckRunEffect } from '../../daemon/adapters/forges/github/effects/check-run.ts';
import { GitHubForge } from '../../daemon/adapters/forges/github/forge.ts';
import { createOwnLogin, toOwnAccount } from '../../daemon/adapters/forges/github/own-login.ts';
import { CheckStatusEffect } from '../../daemon/adapters/forges/shared/effects/check-status.ts';
import type { CheckBody } from '../../protocols/effects/effect-bodies.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { buildEventId, buildSlotId } from '../../protocols/ids.ts';
import { keepLowest } from '../../roles/effects/keep-lowest.ts';
import type { ConvergingAdapter } from '../../roles/ports/effects.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { keyNumber } from './converging.suite.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';
/** What is written, and how it shows as a check run and as a status. */
const STATES = {
  pending: { body: { conclusion: 'neutral', unfinished: 'pending' }, run: 'in_progress', status: 'pending' },
  'given-up': { body: { conclusion: 'neutral', unfinished: 'given-up' }, run: 'neutral', status: 'error' },
  remarks: { body: { conclusion: 'neutral' }, run: 'neutral', status: 'success' },
  success: { body: { conclusion: 'success' }, run: 'success', status: 'success' },
  failure: { body: { conclusion: 'failure' }, run: 'failure', status: 'failure' },
} as const;
type State = keyof typeof STATES;
const HISTORY: readonly State[] = [
  'pending',
  'failure',
  'pending',
  'pending',
  'given-up',
  'success',
  'failure',
  'pending',
  'remarks',
  'success',
];
const RunsSchema = z.object({
  check_runs: z.array(
    z.object({
      status: z.string(),
      conclusion: z.string().nullable(),
      details_url: z.string().nullish(),
      output: z.object({ title: z.string() }),
    }),
  ),
});

const bodyOf = (state: State): CheckBody => ({ name: 'review', title: state, summary: '', ...STATES[state].body });
const markerOf = (key: number) => ({ hops: 1, key: keyNumber(key) });

describe('effects / checks at GitHub', () => {
  let lab: GitHubLab;
  let count = 0;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'a.txt': 'a\n' } }] });
  });
  after(() => lab.stop());

  const commit = async () => ({ repository, sha: await lab.as('alice').emptyCommit(`topic-${++count}`) });
  type Target = Awaited<ReturnType<typeof commit>>;
  const runsOf = async ({ sha }: Target) => {
    const route = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
    return RunsSchema.parse(await lab.as('bob').request(route, { ref: sha, filter: 'all' })).check_runs;
  };
  /** Each lists what was written, newest first, as `[state, title]`. */
  const KINDS = {
    run: {
      adapter: (): ConvergingAdapter =>
        new CheckRunEffect(createGitHubAddresses(lab.url), { github: lab.client('app'), self: async () => APP.login }),
      shown: async (at: Target) => (await runsOf(at)).map((run) => [run.conclusion ?? run.status, run.output.title]),
    },
    status: {
      adapter: (): ConvergingAdapter => {
        const github = lab.client('mesh-bot');
        return new CheckStatusEffect(
          createGitHubAddresses(lab.url),
          toOwnAccount({ github, self: createOwnLogin({ as: 'token' }, { github }) }),
        );
      },
      shown: async ({ sha }: Target) => {
        const all = await lab.as('bob').all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref: sha });
        return all.map(({ state, description }) => [state, description]);
      },
    },
  };
  /** Takes the steps of a standing effect. */
  const stand = async (adapter: ConvergingAdapter, target: Target, key: number, state: State) => {
    const act = {
      eventId: buildEventId('github', 'e'),
      slot: buildSlotId('g'),
      key: keyNumber(key),
      kind: 'check-run',
      target,
    };
    const { ref } = await keepLowest(adapter, act, SIGNAL);
    if (ref === undefined) await adapter.write(target, markerOf(key), bodyOf(state), SIGNAL);
    else await adapter.rewrite?.(target, ref.id, markerOf(key), bodyOf(state), SIGNAL);
  };

  for (const kind of ['run', 'status'] as const) {
    const { shown } = KINDS[kind];
    const assertShows = async (target: Target, state: State) => {
      const all = await shown(target);
      assert.deepEqual(all[0], [STATES[state][kind], state]);
      if (state !== 'pending') assert.ok(!all.some(([each]) => each === 'in_progress'), `left in progress: ${all}`);
    };

    for (const [id, keys] of [
      ['one key', [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]],
      ['a key for each write', [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]],
      ['keys that take turns', [1, 2, 1, 2, 3, 1, 2, 3, 1, 2]],
    ] as const) {
      test(`checks / as a ${kind}, with ${id}: the newest write is shown, and nothing stays in progress`, async () => {
        const [adapter, target] = [KINDS[kind].adapter(), await commit()];
        for (const [i, state] of HISTORY.entries()) {
          await stand(adapter, target, keys[i] ?? 0, state);
          await assertShows(target, state);
        }
      });
    }

    test(`checks / as a ${kind}: after two nodes wrote one key at once, later writes are still shown`, async () => {
      const adapter = KINDS[kind].adapter();
      for (const twins of [
        ['pending', 'pending'],
        ['failure', 'pending'],
        ['pending', 'failure'],
      ] as const) {
        const target = await commit();
        for (const state of twins) await adapter.write(target, markerOf(1), bodyOf(state), SIGNAL);
        for (const state of [twins[1], 'failure', 'success'] as const) {
          await stand(adapter, target, 1, state);
          await assertShows(target, state);
        }
      }
    });

    test(`checks / as a ${kind}: what is shown already is not written again`, async () => {
      const [adapter, target] = [KINDS[kind].adapter(), await commit()];
      for (const state of ['pending', 'pending', 'success', 'success'] as const) await stand(adapter, target, 1, state);
      assert.equal((await shown(target)).length, kind === 'run' ? 1 : 2);
    });
  }

  test('checks / a run gets the link to the summary when only the link has changed', async () => {
    const [adapter, target] = [KINDS.run.adapter(), await commit()];
    const body = { ...bodyOf('failure'), pull: 7 };
    const listLinks = async () => (await runsOf(target)).map((run) => run.details_url);
    const { id } = await adapter.write(target, markerOf(1), body, SIGNAL);
    assert.deepEqual(await listLinks(), [`${lab.url}/acme/app/pull/7`]);
    await adapter.rewrite?.(target, id, markerOf(1), { ...body, anchor: 'issuecomment-12' }, SIGNAL);
    assert.deepEqual(await listLinks(), [`${lab.url}/acme/app/pull/7#issuecomment-12`]);
  });

  test('checks / a status links to the pull request, then to its summary, and keeps its key', async () => {
    const [adapter, target] = [KINDS.status.adapter(), await commit()];
    const body = { ...bodyOf('failure'), pull: 7 };
    const linked = { ...body, anchor: 'issuecomment-12' };
    const { id } = await adapter.write(target, markerOf(1), body, SIGNAL);
    for (const each of [body, linked, linked]) await adapter.rewrite?.(target, id, markerOf(1), each, SIGNAL);
    const all = await lab.as('bob').all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref: target.sha });
    const page = `${lab.url}/acme/app/pull/7`;
    assert.deepEqual(
      all.map((status) => status.target_url),
      [`${page}?mindmesh=${keyNumber(1)}#issuecomment-12`, `${page}#${keyNumber(1)}`],
    );
    const other = await adapter.write(target, markerOf(2), linked, SIGNAL);
    assert.deepEqual(await adapter.list(target, keyNumber(2), SIGNAL), [other]);
  });

  test('checks / a run of the same name by another App is left in progress', async () => {
    const target = await commit();
    await lab.as('ci').check(target.sha, { name: 'review' });
    await stand(KINDS.run.adapter(), target, 1, 'success');
    assert.deepEqual(
      (await runsOf(target)).map(({ status }) => status),
      ['completed', 'in_progress'],
    );
  });

  test('checks / a run of another App with our key is not ours', async () => {
    const target = await commit();
    const copy = { name: 'review', head_sha: target.sha, external_id: keyNumber(1) };
    await lab.as('ci').request('POST /repos/{owner}/{repo}/check-runs', copy);
    assert.deepEqual(await KINDS.run.adapter().list(target, keyNumber(1), SIGNAL), []);
  });

  test('checks / a status truncates its title, and never its hint', async () => {
    const target = await commit();
    const hint = '/mindmesh override 1a2b3c4d5e6f REASON';
    const body = { ...bodyOf('failure'), title: 'a'.repeat(200), hint };
    await KINDS.status.adapter().write(target, markerOf(1), body, SIGNAL);
    assert.deepEqual(await KINDS.status.shown(target), [['failure', `${'a'.repeat(98)}… · ${hint}`]]);
  });

  test('checks / a summary beyond 65 535 bytes is cut between characters, with a note and its marker', async () => {
    const target = await commit();
    await KINDS.run
      .adapter()
      .write(target, markerOf(1), { ...bodyOf('failure'), summary: 'x価格🙂'.repeat(8_000) }, SIGNAL);
    const { items } = await new GitHubForge({ github: lab.client('bob') }).checks(target, SIGNAL);
    const summary = items[0]?.summary ?? '';
    assert.match(summary, /^(x価格🙂){5000,}x?価?格?\n\n… \(truncated\)\n/u);
    assert.equal(parseEffectKey(summary), keyNumber(1));
  });

  test('checks / a title that a status cannot hold is shortened', async () => {
    const target = await commit();
    await KINDS.status
      .adapter()
      .write(target, markerOf(1), { ...bodyOf('failure'), title: `🙂 ${'a'.repeat(200)}` }, SIGNAL);
    assert.deepEqual(await KINDS.status.shown(target), [['failure', `${'a'.repeat(139)}…`]]);
  });
});
