import type { CodePlace } from '#protocols/work/code-place.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import { TOOL_ACCESS } from '#roles/policy/allowed-tools.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import { fitEarlier } from '../../context/prompts/earlier.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';
import { type ReviewPrompts, renderCustomPrompts, renderReviewPrompts } from '../../context/prompts/prompt.ts';
import { listCallableTools, type StepContext } from '../../context/task/step-context.ts';
import { formatDocuments, listDocumentCaveats } from '../../repository/briefing/document.ts';
import { formatChange, MAX_FILE_LIST_CHARS } from '../../repository/diff/page-text.ts';
import { type DiffPage, listHiddenFiles } from '../../repository/diff/pages.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import type { Prompt, PromptSpace } from '../../runtime/loop/agent.ts';
import { ANSWER_TOKENS, BYTES_PER_TOKEN } from '../../runtime/loop/budget.ts';
import { countPromptTokens } from '../../runtime/loop/context-window.ts';
import { listMcpServers } from '../../runtime/tools/node/mcp-calls.ts';
import { loadMcpSpecs } from '../../runtime/tools/node/mcp-specs.ts';
import { listLogTools } from '../../runtime/tools/search-log.ts';
import { toToolSpecs } from '../../runtime/tools/tools.ts';
import { type PresentedChange, presentChange } from './change-text.ts';
import type { NarrowedScope } from './narrowing.ts';
import type { AnalysisState } from './state.ts';

export interface AnalysisPrompt extends Prompt {
  /** The part of the diff in its first user message. */
  readonly page?: DiffPage;
  /** Notes on missing parts of the briefing and of the documents. */
  readonly caveats?: readonly string[];
  /** The code outside the diff that the briefing shows. */
  readonly places?: readonly CodePlace[];
}

/** Share of the context window that the event may take. */
const EVENT_SHARE = 0.3;
/** Share that the documents of the task may take. */
const DOCUMENT_SHARE = 0.15;
/** If the change needs it, tool results get a third of the free space instead of half: old ones can be removed. */
const MAX_STRETCH = 4 / 3;
/** Limits of a diff that is not reviewed. The model reads a larger one with `read_diff`, if it needs it. */
export const SMALL_DIFF_BYTES = 18_000;
const SMALL_DIFF_SHARE = 0.2;
/** Sentences before a page, and the lists of files below it. */
const PAGE_FRAME_TOKENS = 150 + (2 * MAX_FILE_LIST_CHARS) / BYTES_PER_TOKEN;

export function getDocumentChars(contextTokens: number): number {
  return contextTokens * DOCUMENT_SHARE * BYTES_PER_TOKEN;
}

export async function listToolSpecs(transcript: AnalysisState, step: StepContext): Promise<readonly ToolSpec[]> {
  const names = listCallableTools(step, transcript);
  const mcpSpecs = names.includes('mcp') ? await loadMcpSpecs(listMcpServers(step), step.toolContext.redact) : [];
  const logSpecs = [...listLogTools(step)].map(([name, { spec }]) => ({ name, ...spec }));
  return [...toToolSpecs(names), ...logSpecs, ...mcpSpecs];
}

interface Changes {
  /** Absent: the task reviews no diff, or none is available. */
  readonly scope?: NarrowedScope;
  /** The change that the event is about, if the task does not review it. */
  readonly unreviewed?: ReviewScope;
}

export async function buildPrompt(
  transcript: AnalysisState,
  { scope, unreviewed }: Changes,
  { tools, maxTokens, spareTokens }: PromptSpace,
  step: StepContext,
): Promise<AnalysisPrompt> {
  const names = tools.map(({ name }) => name);
  const small = unreviewed === undefined ? '' : formatSmallDiff(unreviewed, maxTokens, step);
  const isReview = scope !== undefined;
  const { caveats, ...prompts } = await renderPrompts(step, {
    names,
    maxTokens,
    isReview,
    hasDiff: isReview || small !== '',
  });
  const directory = names.includes('ask_general') ? transcript.directory : undefined;
  const documents = formatDocuments(step.task.documents ?? [], getDocumentChars(maxTokens));
  const place = formatPlace(transcript, step.parts.self.cluster, directory !== undefined);
  const earlier = [documents, formatRequest(step), formatEarlier(transcript, step), place, directory]
    .filter(Boolean)
    .join('\n\n');
  const fixed = arrangeMessages(prompts, { text: small }, earlier, transcript);
  const affordable = remainingBudget(transcript, step) - countPromptTokens(fixed, tools);
  const tokens = Math.min(spareTokens(fixed), affordable) - PAGE_FRAME_TOKENS;
  const stretched = spareTokens(fixed) * (tools.length > 0 ? MAX_STRETCH : 1);
  const mostTokens = Math.min(stretched, affordable) - PAGE_FRAME_TOKENS;
  const canWrite = listCallableTools(step, transcript).some(
    (name) => names.includes(name) && TOOL_ACCESS[name] === 'write',
  );
  const change = scope && (await presentChange(scope, transcript, { tokens, mostTokens, canWrite }, step));
  return {
    messages: arrangeMessages(prompts, change ?? { text: small }, earlier, transcript),
    page: change?.page,
    caveats: [
      ...caveats,
      ...(change?.caveats ?? []),
      ...listDocumentCaveats(step.task.documents ?? [], getDocumentChars(maxTokens)),
    ],
    places: change?.places,
  };
}

/** Returns nothing for a diff that does not fit as a whole, because `read_diff` would repeat its start. */
function formatSmallDiff({ files, isCut }: ReviewScope, maxTokens: number, { toolContext }: StepContext): string {
  const bytes = Math.min(SMALL_DIFF_BYTES, maxTokens * SMALL_DIFF_SHARE * BYTES_PER_TOKEN);
  const { text, unread } = formatChange(files, { bytes, redact: toolContext.redact });
  const hasText = listHiddenFiles(files).length < files.length;
  return hasText && !isCut && unread.length === 0 ? text : '';
}

/**
 * Providers cache only the start of a prompt. So what all reviews share comes first, then what the reviewers of this
 * change share. Guidelines are untrusted, and are never part of the system message. The task always follows the diff.
 * @param earlier what only this general gets, such as its earlier answers, which no other reviewer's prefix has
 */
function arrangeMessages(
  { system, user, role = '', task }: ReviewPrompts,
  { stable, text: change }: Pick<PresentedChange, 'text'> & Partial<PresentedChange>,
  earlier: string,
  { isSoleReader }: AnalysisState,
): readonly Message[] {
  const join = (...texts: readonly string[]) => texts.filter((text) => text !== '').join('\n\n');
  const { repository = '', paths = '' } = stable ?? {};
  const begin = (...texts: readonly string[]): readonly Message[] => [
    { role: 'system', text: system, ...(stable && { isStable: true }) },
    ...texts.filter((text) => text !== '').map((text) => ({ role: 'user', text, isStable: true }) as const),
  ];
  if (task === undefined) return [...begin(repository, paths), { role: 'user', text: join(user, earlier, change) }];
  // Later reviews read the role from the cache. A specialist that joins after all still reads the guidelines before it.
  if (isSoleReader)
    return [
      ...begin(repository, role, paths),
      { role: 'user', text: join(user, change) },
      { role: 'user', text: join(task, earlier), isShared: true },
    ];
  return [
    ...begin(repository, paths),
    { role: 'user', text: join(user, change), isShared: true },
    { role: 'user', text: join(role, task, earlier) },
  ];
}

/** Is not stored with the directory, because a takeover changes it. */
function formatPlace({ beganIn, turns }: AnalysisState, cluster: string, hasDirectory: boolean): string {
  const here = `You are in cluster ${cluster}.`;
  if (beganIn === undefined || beganIn === cluster || turns === 0) return hasDirectory ? here : '';
  return `${here} You took this task over from cluster ${beganIn}: tool results from before the takeover come from there, and your tools may differ now.`;
}

/** A model wrote the reason about untrusted text, so it is fenced. */
function formatRequest({ task: { team, general } }: StepContext): string {
  const reason = team?.requested?.find((each) => each.general === general.name)?.reason;
  if (!reason) return '';
  return `The code reviewer requested you for this reason. Examine it, and the rest of your field:\n${fenceUntrusted('REASON', reason)}`;
}

function formatEarlier({ memory, reviewing }: AnalysisState, { task }: StepContext): string {
  if (memory === '') return reviewing?.news ?? '';
  // Each diagnosis is read alone, and the latest one decides what `revert` undoes.
  const request = isFiringAlert(task.event)
    ? 'They may be wrong or outdated. Check again, and give your whole answer even if it is the same'
    : 'Do not repeat them, and report only what is new';
  return `Your earlier answers about the same subject. ${request}:\n${fenceUntrusted('MEMORY', memory)}`;
}

interface PromptShape {
  readonly names: readonly string[];
  readonly maxTokens: number;
  readonly isReview: boolean;
  readonly hasDiff: boolean;
}

async function renderPrompts(
  step: StepContext,
  { names, maxTokens, isReview, hasDiff }: PromptShape,
): Promise<ReviewPrompts & { readonly caveats: readonly string[] }> {
  const { task, manifest, parts } = step;
  const { templates, customisations, redact } = parts;
  const eventChars = maxTokens * EVENT_SHARE * BYTES_PER_TOKEN;
  const promptOptions = {
    self: parts.self,
    templates,
    customisations,
    manifest,
    team: task.team,
    tools: names,
    redact,
    eventChars,
    hasDiff,
  };
  const { event, caveats } = fitEarlier(task.event, eventChars);
  return {
    ...(await (isReview ? renderReviewPrompts : renderCustomPrompts)(task.general, event, promptOptions)),
    caveats,
  };
}

/** As of the beginning of the conversation, so that all its turns get the same page. */
function remainingBudget({ before }: AnalysisState, { manifest: { budget } }: StepContext): number {
  return budget.tokens - (budget.perBatch ? 0 : (before?.tokens ?? 0)) - 2 * ANSWER_TOKENS;
}
