import { asObject } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { type ServiceAnswer, ServiceAnswerSchema } from '#protocols/api/service.ts';
import { MeshError } from '#protocols/errors.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { omitNulls } from '#protocols/omit-nulls.ts';
import { compileDataSchema } from '#protocols/work/answer-data.ts';
import type { Answer, Incomplete } from '#protocols/work/result.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import { type Analysis, NO_USAGE } from '#roles/general/workflow/analysis.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { isProposing } from '../../../context/prompts/proposing.ts';
import { isLabelling, isNoReply } from '../../../context/prompts/reply.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { listSkippedFiles } from '../../../repository/diff/changed-files.ts';
import { locateFinding } from '../../../repository/diff/locate.ts';
import type { ReviewScope } from '../../../repository/diff/scope.ts';
import { createFileReader } from '../../note.ts';
import { type EarlierRemark, isOwnOpen } from '../../remarks/earlier-remarks.ts';
import { findRepeats } from '../../remarks/repeats.ts';
import type { ReviewSession } from '../../reviewing.ts';

const MAX_PROBLEM_CHARS = 500;

export interface AnswerContext {
  readonly endpoint: string;
  /** The change that the service was sent. */
  readonly change?: ReviewScope;
  readonly reviewing?: ReviewSession;
  /** What the request omitted. */
  readonly gap?: Incomplete;
}

/**
 * Turns the answer of a service into an analysis. It is as untrusted as a model's, and has the same limits.
 * @throws MeshError `endpoint-failed` if it is invalid
 */
export async function toServiceAnalysis(raw: unknown, context: AnswerContext, step: StepContext): Promise<Analysis> {
  const { endpoint, change, reviewing, gap } = context;
  const { manifest, task, parts } = step;
  // Masked before it is truncated: a partial secret is not recognised.
  const given = redactJson(parseAnswer(raw, context, step), parts.redact) as ServiceAnswer;
  const { analysis: text, recommendations, confidence, degraded, labels, proposal, data } = given;
  const findings = given.findings.map((each) => (change ? locateFinding(each, change.change, []) : each));
  const problem = degraded && truncate(degraded, MAX_PROBLEM_CHARS);
  const incomplete = gap ?? (problem ? { state: 'partial' as const, cause: 'unchecked', problem } : undefined);
  const summary = text.trim() || 'NO_REPLY';
  const answer = fitAnswer({
    summary,
    findings,
    recommendations,
    confidence,
    labels: isLabelling(manifest, parts) ? labels : undefined,
    data: manifest.data && data,
  });
  const proposed = proposal ?? (isNoReply(answer) ? undefined : { title: manifest.title, text });
  const skipped = listSkippedFiles(change?.change ?? []);
  const caveats = task.documents?.flatMap((each) => each.caveats ?? []) ?? [];
  const settled = reviewing && incomplete === undefined ? await listFixed(answer, reviewing, step) : [];
  return {
    answer: settled.length === 0 ? answer : fitAnswer({ ...answer, settled }),
    engine: 'model',
    endpoint,
    usage: NO_USAGE,
    incomplete,
    ...(reviewing && change && { read: 'model' }),
    ...(caveats.length > 0 && { caveats }),
    ...(skipped.length > 0 && { skipped }),
    ...(isProposing(manifest, task.event) && { proposed }),
  };
}

function parseAnswer(raw: unknown, context: AnswerContext, { manifest, parts }: StepContext): ServiceAnswer {
  const { endpoint, reviewing } = context;
  const refuse = (problem: string) =>
    new MeshError('endpoint-failed', {
      endpoint,
      problem: `its answer is invalid: ${truncate(parts.redact(problem), MAX_PROBLEM_CHARS)}`,
    });
  const schema = manifest.data
    ? ServiceAnswerSchema.extend({ data: compileDataSchema(manifest.data) })
    : ServiceAnswerSchema;
  const { data: answer, error } = schema.safeParse(omitNulls(raw, schema));
  if (answer === undefined) throw refuse(describeZodError(error));
  // A review posts only findings, so a text that describes problems would pass the check unread.
  const needsFindings = reviewing !== undefined && manifest.output !== 'label' && !answer.degraded;
  if (needsFindings && !Array.isArray(asObject(raw).findings))
    throw refuse(`a review needs JSON with \`findings\`, which may be empty, but it only says: ${answer.analysis}`);
  const unlisted = answer.labels.find((label) => !manifest.labels.includes(label));
  if (unlisted !== undefined)
    throw refuse(`the label ${JSON.stringify(unlisted)} is not among the \`labels\` in the general’s file`);
  return answer;
}

/** A service always gets the whole change, so an earlier finding that it does not repeat is fixed. */
async function listFixed(answer: Answer, reviewing: ReviewSession, { toolContext }: StepContext): Promise<string[]> {
  const earlier = reviewing.earlier.filter(isOwnOpen);
  const repeats = await findRepeats(answer, { head: reviewing.head, earlier }, createFileReader(toolContext));
  // The least severe findings of a long answer are omitted first.
  const mayBeOmitted = ({ severity }: EarlierRemark) =>
    answer.omitted !== undefined && answer.findings.every((finding) => isAtLeast(finding.severity, severity));
  return earlier.filter((each) => !Object.values(repeats).includes(each.id) && !mayBeOmitted(each)).map(({ id }) => id);
}
