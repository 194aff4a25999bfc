import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { APP } from '../../test/support/github-lab/accounts.ts';
import type { Files } from '../../test/support/github-lab/bare-repository.ts';
import { EnterpriseServer } from '../../test/support/github-lab/enterprise-server.ts';
import { startGitHubLab } from '../../test/support/github-lab/lab.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { startRecorder } from '../reviews/recorder.ts';
import { startScriptedModel } from '../reviews/scripted-model.ts';
import { type Spending, sumSpending } from '../reviews/spending.ts';
import { answerFortnight } from './answers.ts';
import { buildProse } from './contents.ts';
import { type Daemon, install } from './install.ts';
import { type Act, isOnPull } from './plan.ts';
import { countRefusedCalls } from './refusals.ts';
import { Team } from './team.ts';

/** What an install has spent and written. */
export interface Tally extends Omit<Spending, 'cachedTokens'> {
  /** Comments and reviews, which notify people. */
  readonly posts: number;
  readonly edits: number;
  /** The only budget of a new install is the allowance for external contributors. */
  readonly refusedCalls: number;
  /** For each pull request with a flaw that was opened or pushed to: whether the flaw was posted. */
  readonly flaws: Readonly<Record<string, boolean>>;
}

const REPOSITORY = 'acme/app';
const BASE_FILES = { 'README.md': '# App\n', 'CONTRIBUTING.md': buildProse(6_000) };
const POST = /^POST .*\/(issues|comments|reviews|replies)$/;
const EDIT = /^(PATCH|PUT) .*\/(issues|comments|reviews)\/\d+$/;
/** The publisher writes 400 ms after a task has ended, and nothing reports that a write is due. */
const QUIET_MS = 1_500;
const IDLE_TIMEOUT_MS = 180_000;

/** Performs the acts in a repository that has a new install. @param files added to the default branch */
export async function replay(acts: readonly Act[], daemon: Daemon, files: Files = {}): Promise<Tally> {
  await using stack = new AsyncDisposableStack();
  const { path: dir } = stack.use(await mkdtempDisposable(join(tmpdir(), 'mindmesh-fortnight-')));
  const requests: string[] = [];
  let busyAt = 0;
  const lab = await startGitHubLab({
    repositories: [{ name: REPOSITORY, files: { ...BASE_FILES, ...files } }],
    observe: ({ login, method, path }) => {
      busyAt = performance.now();
      if (login === APP.login) requests.push(`${method} ${path}`);
    },
  });
  stack.defer(() => lab.stop());
  const team = new Team(lab);
  for (const act of acts) if (act.item.isOld) await team.perform({ ...act, kind: 'open' });
  await lab.deliveries.idle();

  const github = await EnterpriseServer.start(lab);
  stack.defer(() => github.stop());
  const model = await startScriptedModel({ answer: answerFortnight });
  stack.defer(() => model.stop());
  const recorder = await startRecorder(model.url);
  stack.defer(() => recorder.stop());
  const client = await install(
    daemon,
    { dir, repositoryUrl: `${github.url}/${REPOSITORY}`, modelUrl: recorder.url },
    stack,
  );
  // The requests of `init` test the setup.
  recorder.take();
  requests.length = 0;

  const isIdle = async () => {
    await lab.deliveries.idle();
    if ((await client.status()).events.open > 0) busyAt = performance.now();
    return performance.now() - busyAt > QUIET_MS;
  };
  // In a real team the acts on one item are minutes apart. Different items do not wait for each other.
  const touched = new Set<Act['item']>();
  for (const act of acts) {
    if (touched.has(act.item)) {
      await waitFor('an idle node', isIdle, IDLE_TIMEOUT_MS);
      touched.clear();
    }
    touched.add(act.item);
    await team.perform(act);
    busyAt = performance.now();
  }
  await waitFor('an idle node', isIdle, IDLE_TIMEOUT_MS);

  const flaws: Record<string, boolean> = {};
  for (const { kind, item } of acts.filter(isOnPull))
    if (item.flaw !== undefined && (kind === 'open' || kind === 'push')) flaws[item.name] = await team.seesFlaw(item);
  // The replay compresses two weeks into minutes, so a real cache would have expired.
  const uncached = recorder
    .take()
    .map(({ model, tokens }) => ({ model, tokens: { ...tokens, cachedTokens: 0, cacheWriteTokens: 0 } }));
  const { calls, inputTokens, inputCostUsd } = sumSpending(uncached);
  const count = (pattern: RegExp) => requests.filter((request) => pattern.test(request)).length;
  const refusedCalls = await countRefusedCalls(client);
  return { calls, refusedCalls, inputTokens, inputCostUsd, posts: count(POST), edits: count(EDIT), flaws };
}
