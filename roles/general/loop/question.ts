import type { ToolName } from '../../../protocols/manifest.ts';
import type { Message, Model, ToolSpec } from '../../ports/model.ts';
import { listCallableTools, type StepContext } from '../context/step-context.ts';
import { formatDiffPage, MAX_FILE_LIST_CHARS } from '../diff/page-text.ts';
import { type DiffPage, listHiddenFiles, nextPage } from '../diff/pages.ts';
import type { ReviewScope } from '../diff/scope.ts';
import { fenceUntrusted } from '../prompts/fence.ts';
import { renderCustomPrompts } from '../prompts/prompt.ts';
import { toToolSpecs } from '../tools/tools.ts';
import { ANSWER_TOKENS, BYTES_PER_TOKEN, countBytes } from './budget.ts';
import { selectModelClass } from './model-class.ts';
import type { Transcript } from './transcript.ts';

/** One request to the model, sized by its context. */
export interface TurnPrompt {
  readonly messages: readonly Message[];
  readonly tools: readonly ToolSpec[];
  /** The part of the diff in its first user message. */
  readonly page?: DiffPage;
  /** Estimated tokens, and the model's limit. */
  readonly tokens: number;
  readonly maxTokens: number;
}

/** Models overlook more in longer diffs, whatever their context holds. About 3 000 changed lines. */
const MAX_PAGE_TOKENS = 50_000;
/** The estimate is too high for most text, so a page of this size is tried even if it seems not to fit. */
const MIN_PAGE_TOKENS = 400;
/** In a smaller context, tools and their results would leave the diff hardly any room. */
const MIN_TOKENS_FOR_TOOLS = 8_000;
/** Share of the free context that is kept for the results of tools. */
const TOOL_SHARE = 0.4;
/** Share of the context that the event may take. */
const EVENT_SHARE = 0.3;
/** The schema of the answer. */
const FORM_TOKENS = 400;
/** Sentences before a page, and the lists of files below it. */
const PAGE_FRAME_TOKENS = 150 + (2 * MAX_FILE_LIST_CHARS) / BYTES_PER_TOKEN;

/** @param scope absent: the task reads no diff, or none is available */
export async function buildTurnPrompt(
  transcript: Transcript,
  scope: ReviewScope | undefined,
  step: StepContext,
  model: Model,
): Promise<TurnPrompt> {
  const context = model.promptTokens?.(selectModelClass(step.manifest, step.task.event)) ?? Number.POSITIVE_INFINITY;
  const maxTokens = Math.min(context, transcript.promptLimit ?? context);
  // Servers require the tools that the transcript has called.
  const hasTools = maxTokens >= MIN_TOKENS_FOR_TOOLS || transcript.messages.some(({ role }) => role === 'tool');
  const names = hasTools ? listCallableTools(step, transcript) : [];
  const tools = toToolSpecs(names);
  const { system, user } = await renderPrompts(transcript, step, { names, maxTokens, hasDiff: scope !== undefined });
  const countTokens = (messages: readonly Message[]) =>
    Math.ceil((countBytes(messages) + JSON.stringify(tools).length) / BYTES_PER_TOKEN) + FORM_TOKENS;
  const fixed = countTokens([system, user]) + PAGE_FRAME_TOKENS;
  const free = (maxTokens - fixed) * (tools.length > 0 ? 1 - TOOL_SHARE : 1);
  const page = scope && selectPage(scope, transcript, Math.min(free, remainingBudget(transcript, step) - fixed), step);
  const first =
    scope && page ? { ...user, text: `${user.text}\n\n${formatDiff(scope, page, transcript, step)}` } : user;
  const messages = [system, first, ...transcript.messages];
  return { messages, tools, ...(page && { page }), tokens: countTokens(messages), maxTokens };
}

interface PromptShape {
  readonly names: readonly ToolName[];
  readonly maxTokens: number;
  readonly hasDiff: boolean;
}

async function renderPrompts(transcript: Transcript, step: StepContext, { names, maxTokens, hasDiff }: PromptShape) {
  const { task, manifest, options, parts } = step;
  const { templates, customisations, redact } = parts;
  const eventChars = maxTokens * EVENT_SHARE * BYTES_PER_TOKEN;
  const promptOptions = {
    self: options.self,
    templates,
    customisations,
    manifest,
    tools: names,
    redact,
    eventChars,
    hasDiff,
  };
  const { system, user } = await renderCustomPrompts(task.general, task.event, promptOptions);
  const earlier =
    transcript.memory === ''
      ? (transcript.reviewing?.news ?? '')
      : `What you said before about the same subject. Do not repeat it; say only what is new:\n${fenceUntrusted('MEMORY', transcript.memory)}`;
  return {
    system: { role: 'system', text: system },
    user: { role: 'user', text: earlier === '' ? user : `${user}\n\n${earlier}` },
  } as const;
}

/** As of the beginning of the conversation, so that all its turns get the same page. */
function remainingBudget({ before }: Transcript, { manifest: { budget } }: StepContext): number {
  return budget.tokens - (budget.perBatch ? 0 : (before?.tokens ?? 0)) - 2 * ANSWER_TOKENS;
}

function selectPage(
  { files }: ReviewScope,
  { batches }: Transcript,
  tokens: number,
  { toolContext }: StepContext,
): DiffPage {
  const bytes = Math.max(MIN_PAGE_TOKENS, Math.min(MAX_PAGE_TOKENS, tokens)) * BYTES_PER_TOKEN;
  return nextPage(files, batches?.cursor ?? {}, { bytes, redact: toolContext.redact });
}

function formatDiff(
  { files, since }: ReviewScope,
  page: DiffPage,
  { batches }: Transcript,
  { toolContext }: StepContext,
): string {
  const number = (batches?.count ?? 0) + 1;
  const isBatch = number > 1 || !page.isLast;
  const notes = [
    since === undefined
      ? 'This is the change, with the line numbers of the new version.'
      : `You reviewed this pull request before, at commit ${since.slice(0, 7)}. Report only problems in what changed since; you have judged the rest. These are the changes, with the line numbers of the new version.`,
    ...(isBatch
      ? [
          `It is too large for one prompt, and this is batch ${number}. Judge what it shows; other batches have the rest.`,
        ]
      : []),
  ];
  const others = isBatch ? files.map(({ path }) => path).filter((path) => !page.paths.includes(path)) : [];
  const lists = { 'Other changed files': others, 'Not shown': listHiddenFiles(files) };
  return formatDiffPage(since === undefined ? 'DIFF' : 'NEWS', page, { notes, lists, redact: toolContext.redact });
}
