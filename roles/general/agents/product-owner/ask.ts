import { MeshError } from '../../../../protocols/errors.ts';
import type { IncompleteCause } from '../../../../protocols/incomplete.ts';
import { tooSlowError } from '../../../policy/failure.ts';
import type { Message, Model } from '../../../ports/model.ts';
import { cleanJson } from '../../../text/markdown/untrusted.ts';
import { maskSecrets, redactJson } from '../../../text/secrets/redact.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { sessionTokens, tokensFor } from '../../loop/budget.ts';
import { customised, promptFacts } from '../../prompts/customised.ts';
import { fenced } from '../../prompts/fence.ts';
import { fitComments, leftOutNote } from '../../prompts/fit-comments.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import { NO_MODEL, reasonForRules } from '../../rules/offline-rules.ts';
import { type Analysis, endedBy, NO_USAGE } from '../../workflow/analysis.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import { fitAnalysis, ISSUE_FORM, type IssueAnalysis } from './form.ts';
import type { Known } from './machine.ts';
import type { Reading } from './reading.ts';
import { analysisByRules } from './rules.ts';

export interface Asked {
  readonly analysis: IssueAnalysis;
  readonly by: Omit<Analysis, 'answer' | 'usage'>;
  readonly usage: Analysis['usage'];
}

export interface Question {
  readonly context: TaskContext;
  readonly reading: Reading;
  readonly known: Known | undefined;
}

const FOLDER = 'generals/product-owner-general';
/** About 12 000 tokens for the comments of an issue. */
const COMMENTS_CHARS = 40_000;
const MORE_TIME = 'Raise budget.seconds in the manifest of the general, then run `mindmesh dlq retry EVENT`.';

/** Finds what the issue leaves open, with the model or else with rules, which say that they are rules (W9). */
export async function analyse(question: Question, options: AgentOptions, parts: AgentParts): Promise<Asked> {
  const { model, runtime } = parts;
  const byRules = (degraded: string, cause?: IncompleteCause): Asked => ({
    analysis: analysisByRules(question.reading),
    by: { engine: 'offline-rules', degraded, ...(cause && { incomplete: { state: 'not-done', cause } }) },
    usage: NO_USAGE,
  });
  if (model === undefined) return byRules(NO_MODEL);
  try {
    return await askModel(question, options, { ...parts, model });
  } catch (error) {
    const { reason, cause } = reasonForRules(error, question.context, runtime);
    return byRules(reason, cause);
  }
}

async function askModel(
  question: Question,
  { self }: AgentOptions,
  parts: AgentParts & { readonly model: Model },
): Promise<Asked> {
  const { context } = question;
  const { general, event, assignment, signal } = context;
  const manifest = manifestOf(general, parts.manifests);
  const late = (problem: string) => tooSlowError('behind this general', problem, MORE_TIME);
  const messages = await messagesOf(question, self, parts);
  const { tokens: limit, seconds } = manifest.budget;
  const wanted = tokensFor(messages);
  if (wanted > limit) throw new MeshError('session-over-budget', { general: general.name, limit, used: 0, wanted });
  const spender = assignment && {
    eventId: assignment.eventId,
    slot: assignment.slot,
    general: general.name,
    repository: event.repository,
  };
  const reply = await endedBy(
    (ended) =>
      parts.model.turn({
        messages,
        form: ISSUE_FORM,
        modelClass: manifest.modelClass,
        ...(spender && { spender }),
        session: sessionTokens(manifest.budget, NO_USAGE),
        signal: ended,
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

/** Returns the system prompt, then context, task, issue and output format. Texts of other people are fenced. */
async function messagesOf(
  { context: { general, event, orders }, reading, known }: Question,
  self: AgentOptions['self'],
  { templates, customisations, manifests, redact = maskSecrets }: AgentParts,
): Promise<Message[]> {
  const manifest = manifestOf(general, manifests);
  const facts = promptFacts({ general, event }, manifest, self);
  const asked = known?.asked ?? [];
  const { issue, leftOut } = fitted(reading, redact);
  const context = {
    ...facts,
    // Without its own manifest, a general shows that of the folder.
    ...(manifests?.has(general.name) && { manifest }),
    issue: fenced('ISSUE', shown(issue, redact)),
    leftOut,
    asked: asked.length === 0 ? '' : fenced('ASKED', shown(asked, redact)),
    status: known?.status ?? '',
    // The operator is trusted, unlike everybody else who writes.
    words: (orders?.().said ?? []).map(({ by, text }) => `${by}: ${text}`).join('\n'),
  };
  const system = templates.render(`${FOLDER}/issue-system`, context);
  const own = customisations?.get(general.name);
  return [
    { role: 'system', text: await customised(system, { folder: FOLDER, facts, context }, { templates, own }) },
    { role: 'user', text: templates.render(`${FOLDER}/issue-user`, context) },
  ];
}

/** Removes what people do not see, and secrets: a model is an outside service too. */
function shown(value: unknown, redact: NonNullable<AgentParts['redact']>): string {
  return JSON.stringify(redactJson(cleanJson(value).value, redact), null, 1);
}

/** Returns the issue with the comments that fit, and what the model is told of the others. */
function fitted({ ranks, isCut, ...reading }: Reading, redact: NonNullable<AgentParts['redact']>) {
  const ranked = reading.comments.map(({ body }, at) => ({ text: body, rank: ranks?.[at] ?? 0 }));
  const texts = fitComments(ranked, COMMENTS_CHARS, redact);
  const comments = reading.comments.flatMap(({ author }, at) => {
    const body = texts[at];
    return body === undefined ? [] : [{ author, body }];
  });
  const notes = [leftOutNote(texts), isCut && 'The newest comments could not be read, because there are too many.'];
  return { issue: { ...reading, comments }, leftOut: notes.filter(Boolean).join(' ') };
}
