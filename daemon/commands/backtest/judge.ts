import * as z from 'zod';
import { fenceUntrusted } from '#agents/context/prompts/fence.ts';
import { formatChange } from '#agents/repository/diff/page-text.ts';
import { truncate } from '#lib/truncate.ts';
import type { BacktestProblem, BugVerdict } from '#protocols/api/backtest.ts';
import type { ReviewFinding, ReviewUsage } from '#protocols/api/review.ts';
import { describeAssumedContext } from '#protocols/display/context-text.ts';
import { buildEventId, buildSlotId } from '#protocols/ids.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { isModelFailure } from '#roles/ports/models/model.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import { createRedactor, type Redact } from '#roles/text/secrets/redact.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import { loadTemplates } from '../../adapters/templates/templates.ts';
import type { Config } from '../../node/config/config.ts';
import { listConfiguredProviders } from '../../node/models/model-plan.ts';
import { collectSecrets } from '../../node/secrets.ts';
import { composeAttendedModel } from '../review/attended-model.ts';
import { MemoryLog } from '../review/memory-log.ts';
import { sumUsage } from '../review/report.ts';
import { keepAlive, PEER, SILENT_LOG, SILENT_METER } from '../review/standalone.ts';

/** What the judge may see of a bug. */
export interface BugEvidence {
  readonly repository: string;
  readonly change: ShownCommit;
  readonly fix: ShownCommit;
  /** `reviews.paths` of both commits and of today. */
  readonly paths: readonly string[];
  /** The files with the bug, under their names in both commits. They are shown first. */
  readonly blamed: readonly string[];
}

interface ShownCommit {
  readonly message: string;
  readonly files: readonly ChangedFile[];
}

export interface Judgement {
  readonly verdict: BugVerdict;
  readonly reason: string;
  readonly isDiffTruncated?: boolean;
  /** The id of the finding that names the bug. */
  readonly finding?: string;
  readonly usage: ReviewUsage;
}

export interface FailedJudgement {
  readonly failure: BacktestProblem;
  readonly usage: ReviewUsage;
}

export interface JudgeOptions {
  readonly config: Config;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Receives the usage at the end, also after an interruption. */
  readonly onUsage?: (usage: ReviewUsage) => void;
}

export const JUDGE_TEMPLATES = 'generals/_judge/';
export const MAX_JUDGE_TOKENS = 24_000;
const BYTES_PER_TOKEN = 3;
/** Shares of the prompt's bytes. The rest is for the instructions and the format of the answer. */
const SHARES = { message: 0.04, diff: 0.25, remarks: 0.25 } as const;
const NO_REMARK = 'none';
const MODEL_FIX = 'Check the API key, the URL and the judge’s model (--judge), then run the command again.';

/**
 * Asks a model whether a fix corrects a bug of a change, and which finding of its review names that bug. Without
 * findings, it judges only the link.
 * @throws the reason of the signal
 */
export async function judgeFindings(
  evidence: BugEvidence,
  findings: readonly ReviewFinding[],
  { config, signal, onProgress, onUsage }: JudgeOptions,
): Promise<Judgement | FailedJudgement> {
  using _ = keepAlive();
  const runtime = createRuntime(SILENT_LOG);
  const redact = createRedactor(collectSecrets(config));
  const log = new MemoryLog(PEER, runtime.ulid(), redact);
  const stores = { journal: log, tables: log, runtime, meter: SILENT_METER, redact };
  const onStep = (_general: string, step: string) => onProgress(`Judge: ${step}`);
  const onAssumed = (assumed: AssumedContext) => {
    const { problem, fix } = describeAssumedContext(assumed);
    // AI_CONTEXT_TOKENS does not apply to the model of --judge.
    onProgress(`Judge: ${problem}. ${assumed.isRateLimit ? fix : 'Set its context in model.catalog.'}`);
  };
  const model = composeAttendedModel(config.model, { ...stores, onStep, onAssumed });
  const measure = () => sumUsage(log.records, listConfiguredProviders(config.model));

  await model.prepare({ modelClass: 'large', signal });
  const bytes = Math.min(MAX_JUDGE_TOKENS, model.promptTokens('large')) * BYTES_PER_TOKEN;
  const shown = findings.filter(({ path }) => path === undefined || isPathReadable(evidence.paths, path));
  const remarks = new Map(shown.map((finding, at) => [`R${at + 1}`, finding]));
  const context = formatEvidence(evidence, remarks, bytes, redact);
  const templates = loadTemplates({ own: config.node.generalsDir });
  const messages = (['system', 'user'] as const).map((role) => ({
    role,
    text: templates.render(`${JUDGE_TEMPLATES}${role}`, context),
  }));
  const schema = z.object({
    reason: z.string(),
    isBugOfChange: z.boolean(),
    remark: z.enum([...remarks.keys(), NO_REMARK]),
  });
  const { repository } = evidence;
  const spender = {
    eventId: buildEventId('backtest', runtime.ulid()),
    slot: buildSlotId('judge'),
    general: 'judge',
    repository,
  };
  try {
    const reply = await model.turn({
      messages,
      form: { name: 'judgement', schema },
      modelClass: 'large',
      spender,
      signal,
    });
    if (reply.value === undefined)
      return { failure: { problem: 'the judge gave no answer', fix: MODEL_FIX }, usage: measure() };
    const { isBugOfChange, remark, reason } = reply.value;
    const finding = isBugOfChange ? remarks.get(remark)?.id : undefined;
    const verdict = isBugOfChange ? (finding === undefined ? 'missed' : 'caught') : 'unrelated';
    const isDiffTruncated = context.change.isTruncated || context.fix.isTruncated;
    return { verdict, reason: redact(reason), isDiffTruncated, finding, usage: measure() };
  } catch (error) {
    signal.throwIfAborted();
    if (!isModelFailure(error)) throw error;
    const problem = redact((model.getFailure(spender.general) ?? error).message);
    return { failure: { problem, fix: MODEL_FIX }, usage: measure() };
  } finally {
    onUsage?.(measure());
  }
}

/** Omits severities and reviewers, which must not influence the judge. Remarks are truncated, but never omitted. */
function formatEvidence(
  { change, fix, blamed }: BugEvidence,
  remarks: ReadonlyMap<string, ReviewFinding>,
  bytes: number,
  redact: Redact,
) {
  const clean = (text: string, share: number) => truncate(redact(cleanPlain(text).value), Math.ceil(bytes * share));
  const format = ({ message, files }: ShownCommit, title: string) => {
    const isNamed = (path: string) => blamed.includes(path);
    const { text: diff, unread } = formatChange(
      files,
      { bytes: Math.floor(bytes * SHARES.diff), redact, isNamed },
      title,
    );
    return { message: fenceUntrusted('MESSAGE', clean(message, SHARES.message)), diff, isTruncated: unread.length > 0 };
  };
  const texts = [...remarks].map(([id, { kind, path = 'no file', line, title, detail }]) => {
    const place = `${kind === 'test' ? 'suggested test, ' : ''}${path}${line === undefined ? '' : `:${line}`}`;
    return `${id} (${redact(place)}): ${clean(`${title}\n${detail}`, SHARES.remarks / remarks.size)}`;
  });
  return {
    change: format(change, 'the diff of the change'),
    fix: format(fix, 'the diff of the later fix'),
    remarks: texts.length === 0 ? '' : fenceUntrusted('REMARKS', texts.join('\n\n')),
  };
}
