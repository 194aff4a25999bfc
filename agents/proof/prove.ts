import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import { showsBehaviour } from '#protocols/display/proof-text.ts';
import type { Budget } from '#protocols/manifest.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Proof } from '#protocols/work/proof.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Tool } from '../context/tools/tool.ts';
import { formatTextResult } from '../context/tools/tool-result.ts';
import { EMPTY_DRAFT } from '../develop/developer/tools/conversation.ts';
import { type CommandContext, TRY_COMMAND } from '../develop/developer/tools/run-command.ts';
import { viewWorkingCopy } from '../develop/developer/tools/work-context.ts';
import { WorkingCopy } from '../develop/developer/tools/working-copy.ts';
import { formatCommand } from '../repository/testing/suite.ts';
import { SandboxUnavailableError } from '../repository/testing/unavailable.ts';
import { act } from '../runtime/loop/act.ts';
import { ANSWER_DEADLINE_SHARE } from '../runtime/loop/budget.ts';
import { type StopReason, think } from '../runtime/loop/think.ts';
import { bindTools } from '../runtime/loop/toolbox.ts';
import { appendMessages, resumeTranscript } from '../runtime/loop/transcript.ts';
import { TOOLS } from '../runtime/tools/tools.ts';
import { NO_TEST_COMMAND } from './causes.ts';
import { checkEnvironment, identifyPackage } from './check.ts';
import { loadCheckout, type ProofStep } from './checkout.ts';
import { selectSuite } from './commands.ts';
import { isProductFile } from './file-roles.ts';
import { PROOF_FORM, type ProofAnswer } from './form.ts';
import { explainIgnoredSettings } from './ignored-settings.ts';
import { type Judgement, judgeTest } from './judge.ts';
import { buildProofPrompt, describeIntention } from './prompt.ts';
import { createTestRunner } from './run-tests.ts';
import { notRun } from './runs.ts';
import { nameRuntime } from './runtime.ts';
import type { ProofState } from './state.ts';

/** Limits of one proof. The time includes that of its commands. */
export const PROOF_BUDGET: Budget = { turns: 10, tokens: 100_000, seconds: 1_200, perBatch: false };
/** Tests that the model may submit for one finding. */
export const MAX_ATTEMPTS = 3;
const MAX_REASON_CHARS = 1_000;
const MAX_OPINION_CHARS = 550;
const MAX_OUTPUT_CHARS = 4_000;

/** None of them changes a file: the test and the fix are part of the answer. */
const PROOF_TOOLS: ReadonlyMap<string, Tool<CommandContext>> = new Map(
  Object.entries({ read_file: TOOLS.read_file, grep: TOOLS.grep, run_command: TRY_COMMAND }),
);

type ProofProgress = ({ readonly state: ProofState } | { readonly proof: Proof }) & {
  readonly actions: readonly AuditedAction[];
};

/**
 * Takes one step: the check of the environment, a turn of the model, its tool calls, or the runs of its test. A step has no effects, so it may be
 * repeated. The caller must ensure that no untrusted author wrote the head (T6).
 * @throws MeshError of the workspace, `exclusions-unknown`, or while the model is unavailable
 */
export async function advanceProof(state: ProofState, step: ProofStep): Promise<ProofProgress> {
  try {
    return await withIgnoredSettings(await takeStep(state, step), step);
  } catch (error) {
    if (!(error instanceof SandboxUnavailableError)) throw error;
    return { proof: abandonProof(state, error.message), actions: [] };
  }
}

async function withIgnoredSettings(progress: ProofProgress, step: ProofStep): Promise<ProofProgress> {
  if (!('proof' in progress) || progress.proof.result !== 'not-run') return progress;
  const ignored = await explainIgnoredSettings(step);
  if (ignored === undefined) return progress;
  const reason = truncate(`${ignored} ${progress.proof.reason}`, MAX_REASON_CHARS);
  return { ...progress, proof: { ...progress.proof, reason } };
}

function takeStep(state: ProofState, step: ProofStep): Promise<ProofProgress> {
  if (state.next === 'act') return callTools(state, step);
  return state.next === 'judge' && state.answer !== undefined ? judge(state.answer, state, step) : ask(state, step);
}

/** Ends a proof as "could not be run". */
export function abandonProof(state: ProofState, reason: string): Proof {
  return toProof(state, notRun(reason));
}

async function ask(before: ProofState, step: ProofStep): Promise<ProofProgress> {
  const prompt = before.prompt.length > 0 ? before.prompt : await prepare(before, step);
  if ('actions' in prompt) return prompt;
  const agent = {
    form: PROOF_FORM,
    prompt: async () => ({ messages: prompt }),
    tools: async () => [...PROOF_TOOLS].map(([name, { spec }]) => ({ name, ...spec })),
    budget: PROOF_BUDGET,
    isLong: true,
  };
  step.parts.onProgress?.('asking the model for a test');
  const turn = await think(before.transcript, agent, step, step.parts.model);
  const { actions } = turn;
  if (turn.next === 'stop') {
    if (isUnavailable(turn.error)) throw turn.error;
    return { proof: toProof(before, before.blocked ?? before.last ?? notRun(explainStop(turn))), actions };
  }
  const state = { ...before, prompt, transcript: turn.transcript };
  if (turn.next !== 'answer') return { state: { ...state, next: turn.next }, actions };
  return { state: { ...state, next: 'judge', answer: turn.answer, model: turn.model }, actions };
}

/** Returns the first prompt, or else the check of the environment, or why no test can reproduce the finding. */
async function prepare(state: ProofState, step: ProofStep): Promise<ProofState['prompt'] | ProofProgress> {
  const { claim, checks } = state;
  const refuse = (reason: string) => ({ proof: abandonProof(state, reason), actions: [] });
  const checkout = await loadCheckout(step);
  if (!checkout.facts.paths.includes(claim.path))
    return refuse('The file of the finding is excluded, or does not exist.');
  if (!isProductFile(claim.path))
    return refuse('The finding is about a test, configuration or documentation, not about code.');
  const suite = selectSuite(checkout.suites, claim.path);
  if (suite === undefined) return refuse(NO_TEST_COMMAND);
  const key = identifyPackage(claim.path, suite, checkout.facts);
  const known = checks?.[key];
  if (known?.problem !== undefined) return refuse(known.problem);
  if (known !== undefined) return buildProofPrompt(claim, { suite, checked: known.command }, checkout, step);
  const parts = { run: createTestRunner(Number.POSITIVE_INFINITY, step), onProgress: step.parts.onProgress };
  const { result, reason, attempt } = await checkEnvironment({ path: claim.path, suite }, checkout, parts);
  const command = attempt && formatCommand(attempt.command);
  const explain = () => nameRuntime(`${reason} The command was \`${command}\`.`, claim.path, suite, parts.run);
  const check =
    result === 'not-run'
      ? { problem: step.parts.redact(await explain()) }
      : { command: result === 'works' ? command : undefined };
  return { state: { ...state, checks: { ...checks, [key]: check } }, actions: [] };
}

function explainStop(stop: StopReason): string {
  if (stop.error !== undefined) return `No test was written, because ${formatCause(stop)}.`;
  const { turns, tokens, seconds } = PROOF_BUDGET;
  return `No test was written within the limits of ${turns} turns, ${tokens} tokens and ${seconds / 60} minutes.`;
}

async function callTools(state: ProofState, step: ProofStep): Promise<ProofProgress> {
  const { toolContext, parts } = step;
  const { number, commits } = toolContext;
  const copy = await WorkingCopy.open([], EMPTY_DRAFT, parts);
  const base = { sha: state.commits.head, pull: number === undefined ? undefined : { number, commits } };
  const { began } = resumeTranscript(state.transcript, parts.runtime.wall());
  const remainingMs = () => began + ANSWER_DEADLINE_SHARE * PROOF_BUDGET.seconds * 1_000 - parts.runtime.wall();
  const context = { ...toolContext, copy, workingFiles: viewWorkingCopy(copy, base, toolContext), remainingMs };
  const acted = await act(state.transcript, bindTools(PROOF_TOOLS, context), step);
  if (isWait(acted)) return { proof: abandonProof(state, 'A tool requires an approval.'), actions: [] };
  return { state: { ...state, next: 'think', transcript: acted.transcript }, actions: acted.actions };
}

async function judge(answer: ProofAnswer, state: ProofState, step: ProofStep): Promise<ProofProgress> {
  const { runtime, redact } = step.parts;
  const { verdict, test, fix } = answer;
  const caveat = describeIntention(step).isTruncated ? '(It saw only a part of the description of the change.) ' : '';
  const said = `${caveat}${redact(answer.reason)}`;
  if (verdict !== 'test') return { proof: toProof(state, concede(verdict, said, state)), actions: [] };
  const transcript = resumeTranscript(state.transcript, runtime.wall());
  const deadline = transcript.began + PROOF_BUDGET.seconds * 1_000;
  const judged: Judgement =
    test === null ? notRun('The answer has no test.') : await judgeTest({ test, fix }, state, deadline, step);
  const { result, atBase, output = '', isFinal, isEnvironment } = judged;
  const opinion = said && `According to the model: ${truncate(said, MAX_OPINION_CHARS)}`;
  const reason = showsBehaviour(judged) ? `${judged.reason} ${opinion}`.trim() : redact(judged.reason);
  const proof = toProof(state, { ...judged, reason });
  const attempts = state.attempts + 1;
  const payload = { result, atBase, reason: proof.reason, command: proof.test?.command };
  const actions = [{ type: 'test-judged', name: `test-${attempts}`, payload }];
  if (showsBehaviour(judged) || isFinal) return { proof, actions };
  const earlier = result === 'not-run' ? state.blocked : undefined;
  const blocked = isEnvironment ? proof : earlier;
  if (attempts >= MAX_ATTEMPTS) return { proof: toProof(state, blocked ?? proof), actions };
  const otherwise = isEnvironment
    ? 'The sandbox is missing something, which says nothing about the finding: test without it, or answer "untestable".'
    : 'If the code behaves as it should, answer "wrong".';
  const report = [reason, output].filter(Boolean).join('\n');
  const text = `${formatTextResult('RESULT', report, redact, [], MAX_OUTPUT_CHARS)}
Nothing of that answer was kept. If the test or the fix had a mistake, send both again (${plural(MAX_ATTEMPTS - attempts, 'attempt')} left). ${otherwise}`;
  const continued = { ...appendMessages(transcript, { role: 'user', text }), leftAt: runtime.wall() };
  return {
    state: { ...state, next: 'think', answer: undefined, transcript: continued, attempts, last: proof, blocked },
    actions,
  };
}

/** The model's opinion is labelled as such, and follows what its last test showed. */
function concede(verdict: 'wrong' | 'untestable', said: string, { blocked, last }: ProofState): Judgement {
  const shown = blocked ?? last;
  const untestable = shown?.test ? 'The model wrote no further test' : 'The model found no way to test it';
  const opinion = verdict === 'wrong' ? 'The model considers the finding wrong' : untestable;
  // A model can take a broken environment for evidence.
  const result = verdict === 'wrong' && blocked === undefined ? 'not-reproduced' : (shown?.result ?? 'not-run');
  return {
    result,
    reason: `${shown?.reason ?? ''} ${opinion}: ${truncate(said, MAX_OPINION_CHARS)}`.trim(),
    test: shown?.test,
  };
}

function toProof({ claim, commits, model, transcript }: ProofState, judgement: Judgement): Proof {
  const { result, atBase, reason, test, passedWith } = judgement;
  return {
    remark: claim.id,
    head: commits.head,
    result,
    atBase,
    reason: truncate(reason, MAX_REASON_CHARS),
    test: test && { ...test, output: truncateMiddle(test.output, MAX_OUTPUT_CHARS) },
    passedWith,
    model,
    usage: transcript.usage,
  };
}

/** Failures are at the start of some outputs, and at the end of others. */
function truncateMiddle(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  return `${truncate(text, maxChars / 4)}\n${text.slice(1 - 0.75 * maxChars).toWellFormed()}`;
}
