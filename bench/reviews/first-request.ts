import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { BASE_BRANCH, checkOut } from './checkout.ts';
import { buildPrAgentProgram, type PrAgent, type Surroundings } from './pr-agent.ts';
import { type Program, runInTree } from './program.ts';
import { type Recorder, startRecorder } from './recorder.ts';
import { startScriptedModel } from './scripted-model.ts';
import { HEAD_BRANCH, type StagedPull } from './staging.ts';

/** From the start of a command until its first request has arrived at the model. */
export interface FirstRequests {
  /** Of the repository with the most files, whose pull requests are measured. */
  readonly files: number;
  readonly pulls: readonly { readonly name: string; readonly ms: number; readonly prAgentMs?: number }[];
}

const MAX_TIMED_PULLS = 10;

/** Starts `mindmesh review` and PR-Agent's `review` in turns, one process at a time. */
export async function timeFirstRequests(
  pulls: readonly StagedPull[],
  prAgent: PrAgent | undefined,
  dir: string,
): Promise<FirstRequests> {
  const largest = pulls.reduce((most, pull) => (pull.files > most.files ? pull : most));
  using stack = new DisposableStack();
  const model = await startScriptedModel({ answer: () => '' });
  stack.defer(() => model.stop());
  const recorder = await startRecorder(model.url);
  stack.defer(() => recorder.stop());
  const surroundings = { dir, modelUrl: recorder.url };
  const ours = buildReviewProgram(await releasedDaemon(), surroundings);
  const theirs = prAgent && buildPrAgentProgram(prAgent, 'review', surroundings);
  const timeBoth = async (pull: StagedPull) => {
    const tree = await checkOut(pull, dir);
    const ms = await timeFirstRequest(ours, tree, recorder);
    return { name: pull.name, ms, ...(theirs && { prAgentMs: await timeFirstRequest(theirs, tree, recorder) }) };
  };
  const chosen = pulls.filter(({ repoIndex }) => repoIndex === largest.repoIndex).slice(0, MAX_TIMED_PULLS);
  // The very first start of either compiles its code.
  await timeBoth(chosen.at(-1) ?? largest);
  const timed = [];
  for (const pull of chosen) timed.push(await timeBoth(pull));
  return { files: largest.files, pulls: timed };
}

export function buildReviewProgram({ command, args }: Omit<Program, 'env'>, { dir, modelUrl }: Surroundings): Program {
  return {
    command,
    args: [...args, 'review', '--base', BASE_BRANCH, '--head', HEAD_BRANCH],
    env: {
      HOME: dir,
      TMPDIR: dir,
      OPENAI_API_KEY: 'none',
      OPENAI_BASE_URL: modelUrl,
      MINDMESH_MODEL_PROTOCOL: 'responses',
      GITHUB_API_URL: modelUrl,
    },
  };
}

async function timeFirstRequest(program: Program, tree: string, recorder: Recorder): Promise<number> {
  const end = new AbortController();
  const asked = recorder.waitForRequest(end.signal);
  const startedAt = performance.now();
  const exited = runInTree(program, tree, end.signal);
  const first = await Promise.race([asked, exited]).finally(() => end.abort());
  await exited;
  if (typeof first === 'number') return Math.round(first - startedAt);
  throw new Error(`${[program.command, ...program.args].join(' ')} asked no model:\n${first.output}`);
}
