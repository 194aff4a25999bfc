import type { IncompleteCause } from '#protocols/work/incomplete.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import { tooSlowError } from '#roles/policy/failure.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import { formatRemovalNote } from '#roles/text/markdown/removals.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { applyCustomisations, buildPromptFacts } from '../../context/prompts/customised.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';
import { fitComments, formatOmissionNote } from '../../context/prompts/fit-comments.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import type { Agent } from '../../runtime/loop/agent.ts';
import { think } from '../../runtime/loop/think.ts';
import { EMPTY_TRANSCRIPT, type Transcript } from '../../runtime/loop/transcript.ts';
import { NO_MODEL, toFallbackReason } from '../../runtime/rules/offline-rules.ts';
import { isFutile } from '../../runtime/rules/stand-in.ts';
import { toToolSpecs } from '../../runtime/tools/tools.ts';
import { createCodeStep, listCodeTools } from './code-tools.ts';
import { fitAnalysis, ISSUE_FORM, type IssueAnalysis, type IssueReply, SPLITTING_FORM } from './form.ts';
import { findHiddenText, type IssueSnapshot } from './issue-snapshot.ts';
import type { IssueScope } from './machine.ts';
import type { ProductOwnerParts } from './parts.ts';
import { analyseWithRules } from './rules.ts';
import { canSplit, MAX_PARTS, type Proposal, toProposal } from './split/proposal.ts';

export interface AnalysisResult extends Proposal {
  readonly analysis: IssueAnalysis;
  readonly by: Omit<Analysis, 'answer' | 'usage'>;
  readonly usage: Analysis['usage'];
}

/** The model has called tools, or must be asked again. */
export interface UnfinishedAnalysis {
  readonly next: 'act' | 'think';
  readonly transcript: Transcript;
}

export interface AnalysisRequest extends IssueScope {
  /** Absent before the model's first turn. */
  readonly transcript?: Transcript;
}

const TEMPLATE_FOLDER = 'generals/product-owner-general';
/** About 12 000 tokens for the comments of an issue. */
const MAX_COMMENTS_CHARS = 40_000;
const TIMEOUT_FIX = 'Raise budget.seconds in the general’s manifest, then run `mindmesh dlq retry EVENT`.';

/** Finds what the issue leaves open, with the model or else with the offline rules, which are labelled as such (W9). */
export async function analyseIssue(
  request: AnalysisRequest,
  parts: ProductOwnerParts,
): Promise<(AnalysisResult | UnfinishedAnalysis) & { readonly actions: readonly AuditedAction[] }> {
  const { context, reading, known } = request;
  const { model, runtime } = parts;
  const transcript = request.transcript ?? { ...EMPTY_TRANSCRIPT, began: runtime.wall() };
  const byRules = (degraded: string, cause?: IncompleteCause): AnalysisResult => ({
    analysis: analyseWithRules(reading),
    by: { engine: 'offline-rules', degraded, ...(cause && { incomplete: { state: 'not-done', cause } }) },
    usage: transcript.usage,
  });
  if (model === undefined) return { ...byRules(NO_MODEL), actions: [] };
  const step = await createCodeStep(context, parts);
  const maySplit = await canSplit(request, parts);
  // The prompt itself cannot shrink, so after one that was too long the model answers from the issue alone.
  const hasTools = transcript.promptLimit === undefined || transcript.messages.length > 0;
  const agent: Agent<IssueReply> = {
    form: maySplit ? SPLITTING_FORM : ISSUE_FORM,
    tools: async () => toToolSpecs(hasTools ? await listCodeTools(step) : []),
    prompt: async ({ tools }) => ({ messages: await buildMessages(request, { tools, maySplit }, parts) }),
  };
  const turn = await think(transcript, agent, step, model);
  const { actions } = turn;
  if (turn.next === 'stop') {
    if (turn.error === undefined && turn.cause === 'answer')
      throw tooSlowError('of this general', turn.reason, TIMEOUT_FIX);
    // The issue waits for a key or a budget, because the rules would ask questions that a model need not ask.
    if (turn.error !== undefined && !isFutile(turn.error)) throw turn.error;
    const { reason, cause } = turn.error === undefined ? turn : toFallbackReason(turn.error, context, runtime);
    return { ...byRules(reason, cause), actions };
  }
  if (turn.next !== 'answer') return { next: turn.next, transcript: turn.transcript, actions };
  const announced = known?.textHash === reading.textHash ? known.plan : undefined;
  const proposal = maySplit
    ? toProposal(turn.answer.parts ?? [], announced, { ...parts, repository: context.event.repository })
    : {};
  // Masks before truncating, because a partial secret is not recognised.
  const answer = redactJson(turn.answer, step.toolContext.redact) as IssueReply;
  const by = { engine: 'model', model: turn.model } as const;
  return { analysis: fitAnalysis(answer), by, usage: turn.transcript.usage, ...proposal, actions };
}

/** Returns the system prompt, then context, task, issue and output format. Untrusted text is fenced. */
async function buildMessages(
  { context: { general, event }, reading, known }: AnalysisRequest,
  { tools, maySplit }: { readonly tools: readonly ToolSpec[]; readonly maySplit: boolean },
  { self, templates, customisations, manifests, redact }: ProductOwnerParts,
): Promise<Message[]> {
  const manifest = resolveManifest(general, manifests);
  const facts = buildPromptFacts({ general, event }, manifest, self);
  const { issue, leftOut, ownTexts } = fitIssue(reading, event.repository, redact);
  const context = {
    ...facts,
    // Without its own manifest, a general uses the one in its directory.
    ...(manifests?.has(general.name) && { manifest }),
    issue: fenceUntrusted('ISSUE', toSanitizedJson(issue, redact, event.repository)),
    leftOut,
    asked: formatAsked(known?.asked ?? [], ownTexts, redact),
    draft: known?.draft ? fenceUntrusted('DRAFT', toSanitizedJson(known.draft, redact)) : '',
    status: known?.status ?? '',
    codeTools: tools.map(({ name }) => name).join(', '),
    maxParts: maySplit ? String(MAX_PARTS) : '',
    proposed: known?.plan === undefined ? '' : fenceUntrusted('PARTS', toSanitizedJson(known.plan.parts, redact)),
  };
  const system = templates.render(`${TEMPLATE_FOLDER}/issue-system`, context);
  const own = customisations.get(general.name);
  return [
    {
      role: 'system',
      text: await applyCustomisations(system, { folder: TEMPLATE_FOLDER, facts, context }, { templates, own }),
    },
    { role: 'user', text: templates.render(`${TEMPLATE_FOLDER}/issue-user`, context) },
  ];
}

/** Lists the questions that the comments in the prompt do not show. A comment has them with Markdown escapes. */
function formatAsked(
  asked: readonly string[],
  ownTexts: readonly string[],
  redact: NonNullable<AgentParts['redact']>,
): string {
  const shown = ownTexts.join('\n').replaceAll('\\', '');
  const rest = asked.filter((question) => !shown.includes(`. ${question.replaceAll('\\', '')}`));
  return [
    rest.length < asked.length && 'See your own comments on the issue.',
    rest.length > 0 && fenceUntrusted('ASKED', toSanitizedJson(rest, redact)),
  ]
    .filter(Boolean)
    .join('\n');
}

/** Removes hidden text and secrets: a model is an external service too. */
function toSanitizedJson(value: unknown, redact: NonNullable<AgentParts['redact']>, repository?: string): string {
  return JSON.stringify(redactJson(cleanJson(value, repository).value, redact), null, 1);
}

/** Returns what a reader sees of the issue, with the comments that fit, and a note for the model about omitted ones. */
function fitIssue(reading: IssueSnapshot, repository: string, redact: NonNullable<AgentParts['redact']>) {
  const { number, title, body, author, labels, ranks = [], ownComments = [], isCut } = reading;
  const thread = reading.comments.flatMap((comment, index) => [
    // Any later comment may be the answer, so a question is as important as the most important of them.
    ...ownComments
      .filter(({ before }) => before === index)
      .map((own) => ({ author: own.author, text: own.body, rank: Math.max(0, ...ranks.slice(index)) })),
    { author: comment.author, text: comment.body, rank: ranks[index] ?? 0 },
  ]);
  const texts = fitComments(thread, MAX_COMMENTS_CHARS, redact, repository);
  const comments = thread.flatMap((comment, index) =>
    texts[index] === undefined ? [] : [{ author: comment.author, body: texts[index] }],
  );
  const notes = [
    formatRemovalNote(findHiddenText(reading, repository)),
    formatOmissionNote(texts),
    reading.attachments && 'The attached files cannot be read.',
    isCut && 'The newest comments could not be read, because there are too many.',
  ];
  const ownTexts = comments
    .filter((each) => ownComments.some((own) => own.author === each.author))
    .map((each) => each.body ?? '');
  return {
    issue: { number, title, body, author, labels, comments },
    leftOut: notes.filter(Boolean).join(' '),
    ownTexts,
  };
}
