import { MeshError } from '../../../../protocols/errors.ts';
import type { IncompleteCause } from '../../../../protocols/incomplete.ts';
import { tooSlowError } from '../../../policy/failure.ts';
import type { Message, Model } from '../../../ports/model.ts';
import { cleanJson } from '../../../text/markdown/untrusted.ts';
import { maskSecrets, redactJson } from '../../../text/secrets/redact.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { estimateTokens, toSessionTokens } from '../../loop/budget.ts';
import { applyCustomisations, buildPromptFacts } from '../../prompts/customised.ts';
import { fenceUntrusted } from '../../prompts/fence.ts';
import { fitComments, formatOmissionNote } from '../../prompts/fit-comments.ts';
import { resolveManifest } from '../../prompts/manifests.ts';
import { NO_MODEL, toFallbackReason } from '../../rules/offline-rules.ts';
import { type Analysis, NO_USAGE, runWithTimeout } from '../../workflow/analysis.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import { fitAnalysis, ISSUE_FORM, type IssueAnalysis } from './form.ts';
import type { IssueSnapshot } from './issue-snapshot.ts';
import type { StoredConversation } from './machine.ts';
import { analyseWithRules } from './rules.ts';

export interface AnalysisResult {
  readonly analysis: IssueAnalysis;
  readonly by: Omit<Analysis, 'answer' | 'usage'>;
  readonly usage: Analysis['usage'];
}

export interface AnalysisRequest {
  readonly context: TaskContext;
  readonly reading: IssueSnapshot;
  readonly known: StoredConversation | undefined;
}

const TEMPLATE_FOLDER = 'generals/product-owner-general';
/** About 12 000 tokens for the comments of an issue. */
const MAX_COMMENTS_CHARS = 40_000;
const TIMEOUT_FIX = 'Raise budget.seconds in the manifest of the general, then run `mindmesh dlq retry EVENT`.';

/** Finds what the issue leaves open, with the model or else with the offline rules, which are labelled as such (W9). */
export async function analyseIssue(
  request: AnalysisRequest,
  options: AgentOptions,
  parts: AgentParts,
): Promise<AnalysisResult> {
  const { model, runtime } = parts;
  const byRules = (degraded: string, cause?: IncompleteCause): AnalysisResult => ({
    analysis: analyseWithRules(request.reading),
    by: { engine: 'offline-rules', degraded, ...(cause && { incomplete: { state: 'not-done', cause } }) },
    usage: NO_USAGE,
  });
  if (model === undefined) return byRules(NO_MODEL);
  try {
    return await askModel(request, options, { ...parts, model });
  } catch (error) {
    const { reason, cause } = toFallbackReason(error, request.context, runtime);
    return byRules(reason, cause);
  }
}

async function askModel(
  request: AnalysisRequest,
  { self }: AgentOptions,
  parts: AgentParts & { readonly model: Model },
): Promise<AnalysisResult> {
  const { context } = request;
  const { general, event, assignment, signal } = context;
  const manifest = resolveManifest(general, parts.manifests);
  const late = (problem: string) => tooSlowError('behind this general', problem, TIMEOUT_FIX);
  const messages = await buildMessages(request, self, parts);
  const { tokens: limit, seconds } = manifest.budget;
  const wanted = estimateTokens(messages);
  if (wanted > limit) throw new MeshError('session-over-budget', { general: general.name, limit, used: 0, wanted });
  const spender = assignment && {
    eventId: assignment.eventId,
    slot: assignment.slot,
    general: general.name,
    repository: event.repository,
  };
  const reply = await runWithTimeout(
    (callSignal) =>
      parts.model.turn({
        messages,
        form: ISSUE_FORM,
        modelClass: manifest.modelClass,
        ...(spender && { spender }),
        session: toSessionTokens(manifest.budget, NO_USAGE),
        signal: callSignal,
      }),
    { ms: seconds * 1_000, signal, late },
    parts.runtime,
  );
  if (reply.value === undefined) {
    throw new MeshError('model-nonsense', { model: reply.model, problem: 'it answers in no form' });
  }
  const by = { engine: 'model', model: reply.model } as const;
  return { analysis: fitAnalysis(reply.value), by, usage: reply.usage };
}

/** Returns the system prompt, then context, task, issue and output format. Untrusted text is fenced. */
async function buildMessages(
  { context: { general, event, orders }, reading, known }: AnalysisRequest,
  self: AgentOptions['self'],
  { templates, customisations, manifests, redact = maskSecrets }: AgentParts,
): Promise<Message[]> {
  const manifest = resolveManifest(general, manifests);
  const facts = buildPromptFacts({ general, event }, manifest, self);
  const asked = known?.asked ?? [];
  const { issue, leftOut } = fitIssue(reading, redact);
  const context = {
    ...facts,
    // Without its own manifest, a general uses the one in its folder.
    ...(manifests?.has(general.name) && { manifest }),
    issue: fenceUntrusted('ISSUE', toSanitizedJson(issue, redact)),
    leftOut,
    asked: asked.length === 0 ? '' : fenceUntrusted('ASKED', toSanitizedJson(asked, redact)),
    status: known?.status ?? '',
    // The operator is trusted, unlike everybody else who writes.
    words: (orders?.().said ?? []).map(({ by, text }) => `${by}: ${text}`).join('\n'),
  };
  const system = templates.render(`${TEMPLATE_FOLDER}/issue-system`, context);
  const own = customisations?.get(general.name);
  return [
    {
      role: 'system',
      text: await applyCustomisations(system, { folder: TEMPLATE_FOLDER, facts, context }, { templates, own }),
    },
    { role: 'user', text: templates.render(`${TEMPLATE_FOLDER}/issue-user`, context) },
  ];
}

/** Removes hidden text and secrets: a model is an external service too. */
function toSanitizedJson(value: unknown, redact: NonNullable<AgentParts['redact']>): string {
  return JSON.stringify(redactJson(cleanJson(value).value, redact), null, 1);
}

/** Returns the issue with the comments that fit, and a note for the model about the omitted ones. */
function fitIssue({ ranks, isCut, ...reading }: IssueSnapshot, redact: NonNullable<AgentParts['redact']>) {
  const ranked = reading.comments.map(({ body }, index) => ({ text: body, rank: ranks?.[index] ?? 0 }));
  const texts = fitComments(ranked, MAX_COMMENTS_CHARS, redact);
  const comments = reading.comments.flatMap(({ author }, index) => {
    const body = texts[index];
    return body === undefined ? [] : [{ author, body }];
  });
  const notes = [
    formatOmissionNote(texts),
    isCut && 'The newest comments could not be read, because there are too many.',
  ];
  return { issue: { ...reading, comments }, leftOut: notes.filter(Boolean).join(' ') };
}
