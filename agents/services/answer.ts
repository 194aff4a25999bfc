import { asObject } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { type ServiceAnswer, ServiceAnswerSchema } from '#protocols/api/service.ts';
import { MeshError } from '#protocols/errors.ts';
import { omitNulls } from '#protocols/omit-nulls.ts';
import { compileDataSchema } from '#protocols/work/answer-data.ts';
import type { Answer, Incomplete } from '#protocols/work/result.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import { type Analysis, NO_USAGE } from '#roles/general/workflow/analysis.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { isProposing } from '../context/prompts/proposing.ts';
import { isLabelling, isNoReply } from '../context/prompts/reply.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';
import { listSkippedFiles } from '../repository/diff/changed-files.ts';
import { locateFinding } from '../repository/diff/locate.ts';
import type { ReviewScope } from '../repository/diff/scope.ts';
import { describeUnknownField } from './unknown-fields.ts';

const MAX_PROBLEM_CHARS = 500;

export interface AnswerContext {
  readonly endpoint: string;
  /** The change that the service was sent. */
  readonly change?: ReviewScope;
  /** The answer decides the check of a pull request. */
  readonly isReview: boolean;
  /** What the request omitted. */
  readonly gap?: Incomplete;
}

/**
 * Turns the answer of a service into an analysis. It is as untrusted as a model's, and has the same limits.
 * @throws MeshError `endpoint-failed` if it is invalid
 */
export async function toServiceAnalysis(raw: unknown, context: AnswerContext, step: StepContext): Promise<Analysis> {
  const { endpoint, change, isReview, gap } = context;
  const { manifest, task, parts } = step;
  const isText = typeof raw === 'string';
  // Masked before it is truncated: a partial secret is not recognised.
  const given = redactJson(parseAnswer(isText ? { analysis: raw } : raw, context, step), parts.redact) as ServiceAnswer;
  const { analysis: text, findings, recommendations, confidence, degraded, labels, proposal, obsolete, data } = given;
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
  // JSON could have had a proposal, so its `analysis` is only a report.
  const proposed = isText && !isNoReply(answer) ? { title: manifest.title, text } : proposal;
  // The text is posted as the reason.
  const withdraws = obsolete && !isNoReply(answer);
  const skipped = listSkippedFiles(change?.change ?? []);
  const caveats = task.documents?.flatMap((each) => each.caveats ?? []) ?? [];
  return {
    answer: change ? await locateFindings(answer, change, step) : answer,
    engine: 'model',
    endpoint,
    usage: NO_USAGE,
    incomplete,
    ...(isReview && change && { read: 'model' }),
    ...(caveats.length > 0 && { caveats }),
    ...(skipped.length > 0 && { skipped }),
    ...(isProposing(manifest, task.event) && (proposed ? { proposed } : withdraws && { withdraws })),
  };
}

function parseAnswer(raw: unknown, context: AnswerContext, { manifest, parts }: StepContext): ServiceAnswer {
  const { endpoint, isReview } = context;
  const refuse = (problem: string) =>
    new MeshError('endpoint-failed', {
      endpoint,
      problem: `its answer is invalid: ${truncate(parts.redact(problem), MAX_PROBLEM_CHARS)}`,
    });
  const unknown = describeUnknownField(raw);
  if (unknown !== undefined) throw refuse(unknown);
  const schema = manifest.data
    ? ServiceAnswerSchema.extend({ data: compileDataSchema(manifest.data) })
    : ServiceAnswerSchema;
  const { data: answer, error } = schema.safeParse(omitNulls(raw, schema));
  if (answer === undefined) throw refuse(describeZodError(error));
  // A review posts only findings, so a text that describes problems would pass the check unread.
  const needsFindings = isReview && manifest.output !== 'label' && !answer.degraded;
  if (needsFindings && !Array.isArray(asObject(raw).findings))
    throw refuse(`a review needs JSON with \`findings\`, which may be empty, but it only says: ${answer.analysis}`);
  const unlisted = answer.labels.find((label) => !manifest.labels.includes(label));
  if (unlisted !== undefined)
    throw refuse(`the label ${JSON.stringify(unlisted)} is not among the \`labels\` in the general’s file`);
  return answer;
}

/** A change can break a file that it does not touch, so a finding may be in any file that is not excluded. */
async function locateFindings(answer: Answer, { change }: ReviewScope, { toolContext }: StepContext): Promise<Answer> {
  const { forge, repository, ref, signal } = toolContext;
  if (answer.findings.every(({ where }) => where === undefined || change.some(({ path }) => path === where)))
    return answer;
  const tree = await unlessRefused(forge?.paths({ repository, ref }, signal), signal);
  const paths = tree?.items ?? [];
  return fitAnswer({ ...answer, findings: answer.findings.map((each) => locateFinding(each, change, paths)) });
}
