import * as z from 'zod';
import { runWithTimeout } from '#lib/timeout.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Judgement, Verdict } from '#protocols/work/verdicts.ts';
import type { ChangedFile, CommitRange, IssueRef } from '#roles/ports/forge/forge.ts';
import type { ShareRead } from '#roles/ports/forge/share-read.ts';
import type { Model, OutputFormat, Spender } from '#roles/ports/models/model.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Templates } from '#roles/ports/templates.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { gateForge } from '../../context/gate/gate-forge.ts';
import { loadAddedExclusions } from '../../context/settings/added-exclusions.ts';
import { replaceExcludedOrigins } from '../../context/task/moved-files.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import { isWorse } from '../dismissals/dismissed.ts';
import { bySeverityDesc } from '../publishing/plan.ts';
import { isFact, isSeriousRemark, listIds, type Remark, type Review } from '../remarks/remarks.ts';
import { EVIDENCE_SIZES, type EvidenceInput, formatEvidence, isJudgedByCode } from './evidence.ts';
import { rankSearches } from './searches.ts';
import type { EvidenceSource } from './source.ts';
import { rankSupport } from './supporting-code.ts';

export interface CheckInput extends IssueRef {
  readonly commits: CommitRange;
  /** The remarks to verify. Findings of rules and failed checks are skipped. */
  readonly remarks: readonly Remark[];
  /** Open or withdrawn remarks, which a new one may duplicate. */
  readonly earlier?: readonly Remark[];
  /** The reviews that found them, which name the code that their reviewers read. */
  readonly reviews?: readonly Review[];
  /** `reviews.paths`; undefined if the repository's exclusions are unknown, so that nothing may be shown. */
  readonly paths: readonly string[] | undefined;
  readonly spender?: Spender;
  /** Default branch of the repository. */
  readonly branch?: string;
  readonly share?: ShareRead;
}

export interface CheckParts {
  readonly forge: SealedForge;
  readonly model: Model;
  readonly templates: Templates;
  readonly redact: Redact;
  readonly runtime: Pick<Runtime, 'after'>;
}

/** `model.timeout` limits the pauses in a response, so a short one is not enough for the whole check. */
export const MIN_CHECK_TIMEOUT_MS = 3 * MINUTE_MS;
const TEMPLATE = 'generals/_shared/check-findings';
/** Only the most severe findings are verified. */
export const MAX_FINDINGS = 40;
const MAX_EARLIER = 20;
const MAX_PROMPT_TOKENS = 40_000;
const BYTES_PER_TOKEN = 3;
/** Reserved for the response schema, which some servers receive as part of the prompt. */
const FORM_BYTES = 1_500;
const NOT_SHOWN = 'they exceed the context window or their files are excluded';

const CheckAnswerSchema = z.object({
  verdicts: z.array(
    z.object({
      id: z.string(),
      reason: z.string(),
      // Small models would take a word such as "rejected" for a verdict on the code.
      verdict: z.enum(['real-problem', 'false-alarm', 'duplicate']),
      duplicateOf: z.string().optional(),
      isFixWrong: z.boolean().optional(),
    }),
  ),
});
type CheckAnswer = z.infer<typeof CheckAnswerSchema>;
type FindingAnswer = CheckAnswer['verdicts'][number];
export const CHECK_FORM: OutputFormat<CheckAnswer> = { name: 'verdicts', schema: CheckAnswerSchema };

export function resolveCheckTimeout(model: Model): number {
  return Math.max(MIN_CHECK_TIMEOUT_MS, model.timeoutMs?.('large') ?? 0);
}

/** Whether remarks need verification. Suggested tests alone do not: they are collapsed and block nothing. */
export function needsCheck(remarks: readonly Remark[]): boolean {
  return remarks.some((remark) => !isFact(remark) && !remark.isWish);
}

/**
 * Asks a model once which findings are duplicates, and which the code does not support. `collectRemarks` applies the
 * verdicts. On failure there are none, and `unchecked` has the reason.
 * @throws the reason of the signal
 */
export async function checkFindings(input: CheckInput, parts: CheckParts, signal: AbortSignal): Promise<Judgement> {
  const findings = input.remarks.filter((remark) => !isFact(remark)).sort(bySeverityDesc);
  if (!needsCheck(findings)) return { remarks: [], verdicts: [] };
  const remarks = findings.map(({ id }) => id);
  const late = (problem: string) => new MeshError('model-unavailable', { model: 'of the check', problem });
  try {
    const judge = (within: AbortSignal) => judgeFindings({ ...input, remarks: findings }, parts, within);
    const ms = resolveCheckTimeout(parts.model);
    return { remarks, ...(await runWithTimeout(judge, { ms, signal, late }, parts.runtime)) };
  } catch (error) {
    signal.throwIfAborted();
    return { remarks, verdicts: [], unchecked: { count: remarks.length, problem: errorMessage(error) } };
  }
}

async function judgeFindings(input: CheckInput, parts: CheckParts, signal: AbortSignal) {
  const { repository, number, commits, remarks, reviews = [], paths, spender, branch, share } = input;
  const { model } = parts;
  const skip = (count: number, problem: string) => (count === 0 ? {} : { unchecked: { count, problem } });
  if (paths === undefined) return { verdicts: [], ...skip(remarks.length, 'reviews.paths could not be read') };
  const added = await loadAddedExclusions({ number, ...commits }, paths, {
    repository,
    branch,
    forge: parts.forge,
    share,
    signal,
  });
  const patterns = [...paths, ...added];
  const isReadable = ({ path }: Remark) => path === undefined || isPathReadable(patterns, path);
  const source = await openSource({ repository, number, commits, paths: patterns }, parts, signal);
  const system = parts.templates.render(TEMPLATE, { repository });
  await model.prepare?.({ modelClass: 'large', signal });
  const tokens = Math.min(MAX_PROMPT_TOKENS, model.promptTokens?.('large') ?? MAX_PROMPT_TOKENS);
  const maxBytes = tokens * BYTES_PER_TOKEN - Buffer.byteLength(system) - FORM_BYTES;
  const known = (input.earlier ?? []).filter((each) => !isFact(each) && isReadable(each));
  const findings = remarks.filter(isReadable).slice(0, MAX_FINDINGS);
  const judged = findings.filter(isJudgedByCode);
  const support = await rankSupport(judged, reviews, source);
  const searches = await rankSearches(judged, source);
  const shown = await fitEvidence({ findings, earlier: known, support, searches }, maxBytes, source);
  if (shown === undefined) return { verdicts: [], ...skip(remarks.length, NOT_SHOWN) };
  const messages = [
    { role: 'system', text: system, isStable: true },
    { role: 'user', text: shown.text },
  ] as const;
  const reply = await model.turn({ messages, form: CHECK_FORM, modelClass: 'large', spender, signal });
  const answers = selectAnswers(reply.value?.verdicts ?? [], shown.findings, source.files);
  // Also from an unusable verdict: a missing fix does less harm than a wrong one.
  const wrongFixes = (reply.value?.verdicts ?? []).filter(({ isFixWrong }) => isFixWrong);
  const problems = [
    ...(shown.findings.length < remarks.length ? [NOT_SHOWN] : []),
    ...(answers.size < shown.findings.length ? ['the model returned no usable verdict'] : []),
  ];
  const left = skip(remarks.length - answers.size, problems.join('; '));
  const compared = [...shown.findings.filter(({ id }) => answers.has(id)), ...shown.earlier].flatMap(listIds);
  return {
    verdicts: toVerdicts(answers, shown, wrongFixes),
    compared,
    ...left,
    model: reply.model,
    usage: reply.usage,
  };
}

async function openSource(
  { paths, ...pull }: IssueRef & { readonly commits: CommitRange; readonly paths: readonly string[] },
  { forge: ungated, redact }: CheckParts,
  signal: AbortSignal,
): Promise<EvidenceSource> {
  const forge = gateForge(ungated, async () => paths);
  const { repository, commits } = pull;
  const isReadable = (path: string) => isPathReadable(paths, path);
  const { items } = await forge.changedFiles(pull, signal);
  const files = await replaceExcludedOrigins(
    items.filter(({ path }) => isReadable(path)),
    isReadable,
    (path) => unlessRefused(forge.file({ repository, path, ref: commits.head }, signal), signal),
  );
  let readable: Promise<readonly string[]> | undefined;
  const listPaths = () => {
    readable ??= unlessRefused(forge.paths({ repository, ref: commits.head }, signal), signal).then((listing) => [
      ...new Set([...(listing?.items ?? []), ...files.map(({ path }) => path)]),
    ]);
    return readable;
  };
  return { head: commits.head, files, read: createFileReader({ forge, repository, signal }), listPaths, redact };
}

interface Evidence {
  readonly findings: readonly Remark[];
  readonly earlier: readonly Remark[];
  readonly text: string;
}

/** Shows less code first, and then fewer findings. */
async function fitEvidence(all: EvidenceInput, maxBytes: number, source: EvidenceSource) {
  for (let count = all.findings.length; count > 0; count = Math.floor(count * 0.7)) {
    const findings = all.findings.slice(0, count);
    const earlier = all.earlier.filter(({ path }) => findings.some((each) => each.path === path)).slice(-MAX_EARLIER);
    for (const size of EVIDENCE_SIZES) {
      const text = await formatEvidence({ ...all, findings, earlier }, size, source);
      if (Buffer.byteLength(text) <= maxBytes) return { findings, earlier, text } satisfies Evidence;
    }
  }
  return undefined;
}

/** Drops findings with more than one answer. A rejection needs a reason, and a file that the model was shown. */
function selectAnswers(
  answers: readonly FindingAnswer[],
  findings: readonly Remark[],
  files: readonly ChangedFile[],
): ReadonlyMap<string, FindingAnswer> {
  const byId = Map.groupBy(answers, ({ id }) => id);
  return new Map(
    findings.flatMap((finding) => {
      const { id, path } = finding;
      const [answer, ...more] = byId.get(id) ?? [];
      if (answer === undefined || more.length > 0) return [];
      const isShown = isJudgedByCode(finding) && files.some((file) => file.path === path);
      const isFounded = answer.reason.trim() !== '' && isShown;
      return answer.verdict === 'false-alarm' && !isFounded ? [] : [[id, answer] as const];
    }),
  );
}

/** A finding is kept unless its answer is valid. */
function toVerdicts(
  answers: ReadonlyMap<string, FindingAnswer>,
  { findings, earlier }: Evidence,
  wrongFixes: readonly FindingAnswer[],
): Verdict[] {
  const isRejected = (id: string) => answers.get(id)?.verdict === 'false-alarm';
  return findings.flatMap((finding): Verdict[] => {
    const { id, title, isWish, fix } = finding;
    const wrongFix = wrongFixes.find((each) => each.id === id);
    const { verdict, reason = wrongFix?.reason ?? '', duplicateOf } = answers.get(id) ?? {};
    const about = { remark: id, title, reason };
    if (isRejected(id)) return [{ ...about, outcome: 'rejected' }];
    const into =
      verdict === 'duplicate' ? [...findings, ...earlier].find((each) => each.id === duplicateOf) : undefined;
    // A model's opinion must not make a person's dismissal cover another finding that matters.
    const isWidening = into?.dismissal !== undefined && (isSeriousRemark(finding) || isWorse(finding, into));
    const isMerged =
      into !== undefined && into.id !== id && into.isWish === isWish && !isRejected(into.id) && !isWidening;
    return [
      ...(isMerged ? [{ ...about, outcome: 'merged', into: into.id } as const] : []),
      ...(wrongFix && fix ? [{ ...about, outcome: 'wrong-fix' } as const] : []),
    ];
  });
}
