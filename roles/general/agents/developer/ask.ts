import { MeshError } from '../../../../protocols/errors.ts';
import type { Form, Message, Model, TurnReply } from '../../../ports/model.ts';
import { cleanMarkdown, cleanPlain } from '../../../text/markdown/untrusted.ts';
import { maskSecrets } from '../../../text/secrets/redact.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { sessionTokens, tokensFor } from '../../loop/budget.ts';
import { addUsage } from '../../loop/transcript.ts';
import { customised, promptFacts } from '../../prompts/customised.ts';
import { fenced } from '../../prompts/fence.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import { endedBy } from '../../workflow/analysis.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import { type Context, GUIDE } from './context.ts';
import type { DeveloperState, Review } from './state.ts';

const FOLDER = 'generals/developer-general';

export interface Question<T> {
  readonly form: Form<T>;
  /** What the model must do now. */
  readonly task: string;
  readonly state: DeveloperState;
  readonly context: Context;
  /** Files to show whole, in addition to the snippets in `context`. */
  readonly files: ReadonlyMap<string, string>;
}

/**
 * @throws MeshError `session-over-budget` before a call that would exceed the budget, `model-unavailable`,
 * `model-nonsense`, `model-cut`, `budget-exceeded`
 */
export async function askModel<T>(
  question: Question<T>,
  context: TaskContext,
  options: AgentOptions,
  parts: AgentParts & { readonly model: Model },
): Promise<{ readonly value: T; readonly state: DeveloperState }> {
  const { general, event, assignment, signal } = context;
  const { budget, modelClass } = manifestOf(general, parts.manifests);
  const { usage } = question.state;
  const unavailable = (problem: string) =>
    new MeshError('model-unavailable', { model: 'behind this general', problem });
  const messages = await messagesOf(question, context, options, parts);
  const session = sessionTokens(budget, usage);
  const wanted = tokensFor(messages);
  if (session.used + wanted > session.limit) {
    throw new MeshError('session-over-budget', { general: general.name, ...session, wanted });
  }
  const spender = assignment && {
    eventId: assignment.eventId,
    slot: assignment.slot,
    general: general.name,
    repository: event.repository,
  };
  const reply = await endedBy<TurnReply<T>>(
    (ended) =>
      parts.model.turn({
        messages,
        form: question.form,
        modelClass,
        isLong: true,
        session,
        ...(spender && { spender }),
        signal: ended,
      }),
    // Writing code takes longer than other answers, so a call may use all the time left for the task.
    { ms: Math.max(1, budget.seconds * 1_000 - (question.state.workedMs ?? 0)), signal, late: unavailable },
    parts.runtime,
  );
  if (reply.value === undefined)
    throw new MeshError('model-nonsense', { model: reply.model, problem: 'it answers in no form' });
  const state = { ...question.state, model: reply.model, usage: addUsage(usage, reply.usage) };
  return { value: reply.value, state };
}

/**
 * Builds the prompts. Sections: System, Context, Issue, Repository, Plan, Task, Output. Text written by others is
 * fenced.
 */
async function messagesOf<T>(
  { task, state, context, files }: Question<T>,
  { general, event, orders }: TaskContext,
  { self }: AgentOptions,
  { templates, customisations, manifests, redact = maskSecrets }: AgentParts,
): Promise<Message[]> {
  const { conventions, suites } = context;
  const { issue, plan, feedback, review } = state;
  const shown = (text: string) => redact(cleanPlain(text).value);
  const manifest = manifestOf(general, manifests);
  const facts = promptFacts({ general, event }, manifest, self);
  const values = {
    ...facts,
    // Without a manifest of its own, the general uses the one in its folder.
    ...(manifests?.has(general.name) && { manifest }),
    languages: conventions.languages.join(', ') || 'no known language',
    tests: `are run by ${commandsOf(suites)} and named ${conventions.testPatterns.join(', ') || 'in no particular way'}${PLACES[conventions.testsLie ?? 'nowhere']}.`,
    conventions: conventions.lines.map(shown),
    words: (orders?.().said ?? []).map(({ by, text }) => `${by}: ${text}`).join('\n'),
    issue: fenced('ISSUE', redact(`${cleanPlain(issue.title).value}\n\n${cleanMarkdown(issue.body).value}`)),
    said: issue.said?.length ? fenced('ANSWERS', redact(issue.said.map(remarkOf).join('\n\n'))) : '',
    code: fenced('CODE', shown(piecesOf(context, files))),
    review: review === undefined ? '' : fenced('REVIEW', redact(review.remarks.map(remarkOf).join('\n\n'))),
    plan: plan === undefined ? '' : fenced('PLAN', shown(JSON.stringify(plan, null, 1))),
    feedback: feedback === '' ? '' : fenced('OUTPUT', shown(feedback)),
    task,
  };
  const system = templates.render(`${FOLDER}/code-system`, values);
  const own = customisations?.get(general.name);
  return [
    { role: 'system', text: await customised(system, { folder: FOLDER, facts, context: values }, { templates, own }) },
    { role: 'user', text: templates.render(`${FOLDER}/code-user`, values) },
  ];
}

function commandsOf(suites: Context['suites']): string {
  const commands = suites.map(({ folder, shown }) => (folder === '' ? shown : `${shown} in ${folder}/`));
  return commands.join(', ') || 'an unknown command';
}

/** Formats a remark with its author and place. */
export function remarkOf({ by, place, text }: Review['remarks'][number]): string {
  return `${by}${place === undefined ? '' : ` on ${cleanPlain(place).value}`}: ${cleanMarkdown(text).value}`;
}

const PLACES = { beside: ', beside the code', apart: ', in separate folders', nowhere: '' } as const;

/** Whole files come first, then the repository's contribution guide, then snippets of other files. */
function piecesOf({ code, tests, documents, guide }: Context, files: ReadonlyMap<string, string>): string {
  const whole = [...files].map(([path, text]) => `=== ${path} (whole)\n${text}`);
  const pieces = [...code, ...tests, ...documents]
    .filter(({ path }) => !files.has(path))
    .flatMap(({ path, snippets }) =>
      snippets.map(({ from, to, text }) => `=== ${path} lines ${from} to ${to}\n${text}`),
    );
  const asked = guide === undefined || files.has(GUIDE) ? [] : [`=== ${GUIDE}\n${guide}`];
  return [...whole, ...asked, ...pieces].join('\n\n');
}
