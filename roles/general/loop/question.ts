import type { ToolName } from '../../../protocols/manifest.ts';
import type { Message, Model, ToolSpec } from '../../ports/model.ts';
import { callable, type StepContext } from '../context/step-context.ts';
import { FILE_LIST_CHARS, pageText } from '../diff/page-text.ts';
import { type DiffPage, hiddenFiles, nextPage } from '../diff/pages.ts';
import type { Scope } from '../diff/scope.ts';
import { fenced } from '../prompts/fence.ts';
import { customPrompts } from '../prompts/prompt.ts';
import { specsOf } from '../tools/tools.ts';
import { ANSWER_TOKENS, BYTES_PER_TOKEN, bytesOf } from './budget.ts';
import { modelClassOf } from './model-class.ts';
import type { Transcript } from './transcript.ts';

/** One request to the model, sized by its context. */
export interface Question {
  readonly messages: readonly Message[];
  readonly tools: readonly ToolSpec[];
  /** The part of the diff in its first user message. */
  readonly page?: DiffPage;
  /** Estimated tokens, and the most that the model takes. */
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
const PAGE_FRAME_TOKENS = 150 + (2 * FILE_LIST_CHARS) / BYTES_PER_TOKEN;

/** @param scope absent: the task reads no diff, or none could be had */
export async function questionOf(
  transcript: Transcript,
  scope: Scope | undefined,
  step: StepContext,
  model: Model,
): Promise<Question> {
  const context = model.promptTokens?.(modelClassOf(step.manifest, step.task.event)) ?? Number.POSITIVE_INFINITY;
  const maxTokens = Math.min(context, transcript.promptLimit ?? context);
  // Servers require the tools that the transcript has called.
  const hasTools = maxTokens >= MIN_TOKENS_FOR_TOOLS || transcript.messages.some(({ role }) => role === 'tool');
  const names = hasTools ? callable(step, transcript) : [];
  const tools = specsOf(names);
  const { system, user } = await promptsOf(transcript, step, { names, maxTokens, hasDiff: scope !== undefined });
  const tokensOf = (messages: readonly Message[]) =>
    Math.ceil((bytesOf(messages) + JSON.stringify(tools).length) / BYTES_PER_TOKEN) + FORM_TOKENS;
  const fixed = tokensOf([system, user]) + PAGE_FRAME_TOKENS;
  const free = (maxTokens - fixed) * (tools.length > 0 ? 1 - TOOL_SHARE : 1);
  const page = scope && pageOf(scope, transcript, Math.min(free, budgetLeft(transcript, step) - fixed), step);
  const first = scope && page ? { ...user, text: `${user.text}\n\n${diffText(scope, page, transcript, step)}` } : user;
  const messages = [system, first, ...transcript.messages];
  return { messages, tools, ...(page && { page }), tokens: tokensOf(messages), maxTokens };
}

interface Shape {
  readonly names: readonly ToolName[];
  readonly maxTokens: number;
  readonly hasDiff: boolean;
}

async function promptsOf(transcript: Transcript, step: StepContext, { names, maxTokens, hasDiff }: Shape) {
  const { task, manifest, options, parts } = step;
  const { templates, customisations, redact } = parts;
  const eventChars = maxTokens * EVENT_SHARE * BYTES_PER_TOKEN;
  const own = { self: options.self, templates, customisations, manifest, tools: names, redact, eventChars, hasDiff };
  const { system, user } = await customPrompts(task.general, task.event, own);
  const earlier =
    transcript.memory === ''
      ? (transcript.reviewing?.news ?? '')
      : `What you said before about the same subject. Do not repeat it; say only what is new:\n${fenced('MEMORY', transcript.memory)}`;
  return {
    system: { role: 'system', text: system },
    user: { role: 'user', text: earlier === '' ? user : `${user}\n\n${earlier}` },
  } as const;
}

/** As of the beginning of the conversation, so that all its turns get the same page. */
function budgetLeft({ before }: Transcript, { manifest: { budget } }: StepContext): number {
  return budget.tokens - (budget.perBatch ? 0 : (before?.tokens ?? 0)) - 2 * ANSWER_TOKENS;
}

function pageOf({ files }: Scope, { batches }: Transcript, room: number, { site }: StepContext): DiffPage {
  const bytes = Math.max(MIN_PAGE_TOKENS, Math.min(MAX_PAGE_TOKENS, room)) * BYTES_PER_TOKEN;
  return nextPage(files, batches?.cursor ?? {}, { bytes, redact: site.redact });
}

function diffText({ files, since }: Scope, page: DiffPage, { batches }: Transcript, { site }: StepContext): string {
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
  const lists = { 'Other changed files': others, 'Not shown': hiddenFiles(files) };
  return pageText(since === undefined ? 'DIFF' : 'NEWS', page, { notes, lists, redact: site.redact });
}
