import type { Message } from '#roles/ports/models/model.ts';
import { cleanPlain, presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import { applyCustomisations, buildPromptFacts } from '../../../context/prompts/customised.ts';
import { fenceUntrusted } from '../../../context/prompts/fence.ts';
import { createReadableFilter } from '../../../context/task/reviewed-paths.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { PromptSpace } from '../../../runtime/loop/agent.ts';
import { BYTES_PER_TOKEN } from '../../../runtime/loop/budget.ts';
import { loadRepositoryContext, type RepositoryContext } from '../context.ts';
import { loadGuidelinesPrompt } from '../conventions/brief.ts';
import { describeChanges, findNewDescription } from '../names.ts';
import type { DevelopmentParts } from '../parts.ts';
import { formatPullFeedback, formatRemark } from '../pull/prompt.ts';
import { type DeveloperState, listOwnChanges, splitIssue } from '../state.ts';
import type { DeveloperStep } from './developer-step.ts';
import { fenceText } from './fence-text.ts';
import { formatOverview } from './overview.ts';
import { showDiff, showRemarkLines } from './pull-code.ts';
import { showFiles } from './shown-files.ts';
import { explainStage, type Stage, selectTask } from './tasks.ts';

const TEMPLATE_FOLDER = 'generals/developer-general';
/** A model without tools can only request the files that it sees here. */
const OVERVIEW_CHARS = { min: 800, withTools: 4_000, withoutTools: 24_000 };

/**
 * Builds the prompt that starts a conversation, with what the model will certainly need.
 * @returns also the files that it shows in full
 */
export async function buildFirstPrompt(
  stage: Stage,
  state: DeveloperState,
  space: PromptSpace,
  step: DeveloperStep,
): Promise<{ readonly messages: readonly Message[]; readonly shown: readonly string[] }> {
  const { plan, review, changes } = state;
  const { redact, workspace } = step.parts;
  const tools = space.tools.map(({ name }) => name);
  const context = await loadRepositoryContext(workspace, step.toolContext);
  const edited = [plan, ...changes].flatMap((each) => [...(each?.files ?? []), ...(each?.tests ?? [])]);
  const paths = [...new Set([...edited.map(({ path }) => path), ...(review?.paths ?? [])])];
  const content = {
    context,
    guidelines: await loadGuidelinesPrompt({ paths, opensPull: review === undefined }, step),
    // Part of the task, so that custom templates include it.
    task: joinBlocks([
      selectTask(stage, state),
      explainStage(stage, state, tools),
      formatDescription(state, step),
      formatEarlierWork(state, step),
    ]),
    // A third of the context window.
    reviewChars: space.maxTokens,
  };
  const spare = space.spareTokens(await renderPrompt(state, { ...content, code: '' }, step)) * BYTES_PER_TOKEN;
  const blocks: string[] = [];
  const countFree = () => Math.max(0, spare - Buffer.byteLength(blocks.join('')) - OVERVIEW_CHARS.min);
  const canRead = tools.includes('read_file');
  if (review !== undefined) {
    blocks.push(await showRemarkLines(review, countFree() / 4, step));
    const isAlone = canRead && (state.wanted ?? []).length + edited.length === 0;
    blocks.push(await showDiff(review, countFree() * (isAlone ? 0.8 : 0.3), step));
  }
  const files = await showFiles(state, { bytes: countFree(), canRead }, step);
  blocks.push(files.text);
  const limit = Math.min(OVERVIEW_CHARS[canRead ? 'withTools' : 'withoutTools'], OVERVIEW_CHARS.min + countFree());
  const readable = context.paths.filter(await createReadableFilter(step.toolContext));
  const overview = formatOverview(readable, limit, tools.includes('list_paths'));
  const code = joinBlocks([fenceText('DIRECTORIES', overview, redact), ...blocks]);
  return { messages: await renderPrompt(state, { ...content, code }, step), shown: files.shown };
}

function formatDescription({ review, changes }: DeveloperState, { parts: { redact } }: DeveloperStep): string {
  if (review?.description === undefined) return '';
  const text = findNewDescription(changes) ?? review.description;
  return `Your description of the pull request:\n${fenceText('DESCRIPTION', text, redact)}`;
}

/** A new conversation does not contain the earlier answers. */
function formatEarlierWork(state: DeveloperState, { parts: { redact } }: DeveloperStep): string {
  const own = listOwnChanges(state);
  if (own.length === 0) return '';
  const { commitMessage, notes } = describeChanges(own);
  const paths = new Set(own.flatMap(({ files, tests }) => [...files, ...tests].map(({ path }) => path)));
  const removed = own.flatMap(({ remove }) => remove);
  const earlier = Object.entries({ written: [...paths].join(', '), removed: removed.join(', '), commitMessage, notes })
    .flatMap(([field, text]) => (text === '' ? [] : [`${field}: ${text}`]))
    .join('\n');
  return `You have worked on this before, and the repository includes your changes so far:\n${fenceText('EARLIER', earlier, redact)}`;
}

interface PromptContent {
  readonly context: RepositoryContext;
  /** Precedes the user prompt, whatever its template. */
  readonly guidelines: string;
  readonly code: string;
  readonly task: string;
  readonly reviewChars: number;
}

/** Renders the templates. Untrusted text is fenced. */
export async function renderPrompt(
  state: DeveloperState,
  { context: { conventions, suites }, guidelines, code, task, reviewChars }: PromptContent,
  { task: { general, event }, manifest, parts }: StepContext<DevelopmentParts>,
): Promise<Message[]> {
  const { issue, plan, feedback, review } = state;
  const { self, templates, customisations, manifests, redact } = parts;
  const { repository } = event;
  const said = (issue.said ?? []).map((each) => formatRemark(each, repository));
  const facts = buildPromptFacts({ general, event }, manifest, self);
  const values = {
    ...facts,
    // Without a manifest of its own, the general uses the one in its directory.
    ...(manifests?.has(general.name) && { manifest }),
    languages: conventions.languages.join(', ') || 'no known language',
    tests: `are run by ${formatTestCommands(suites)} and named ${conventions.testPatterns.join(', ') || 'in no particular way'}${TEST_LOCATION_PHRASES[conventions.testsLie ?? 'nowhere']}.`,
    conventions: conventions.lines.map((line) => redact(cleanPlain(line).value)),
    issue: fenceUntrusted(
      'ISSUE',
      redact(`${cleanPlain(issue.title).value}\n\n${presentMarkdown(splitIssue(state).text, repository)}`),
    ),
    said: said.length > 0 ? fenceUntrusted('ANSWERS', redact(said.join('\n\n'))) : '',
    code,
    review: review === undefined ? '' : formatPullFeedback(review, { redact, repository }, reviewChars),
    plan: plan === undefined ? '' : fenceText('PLAN', JSON.stringify(plan), redact),
    feedback: fenceText('OUTPUT', feedback, redact),
    task,
  };
  const system = templates.render(`${TEMPLATE_FOLDER}/code-system`, values);
  const own = customisations.get(general.name);
  return [
    {
      role: 'system',
      text: await applyCustomisations(system, { folder: TEMPLATE_FOLDER, facts, context: values }, { templates, own }),
    },
    { role: 'user', text: joinBlocks([guidelines, templates.render(`${TEMPLATE_FOLDER}/code-user`, values)]) },
  ];
}

function formatTestCommands(suites: RepositoryContext['suites']): string {
  const commands = suites.map(({ folder, shown }) => (folder === '' ? shown : `${shown} in ${folder}/`));
  return commands.join(', ') || 'an unknown command';
}

const TEST_LOCATION_PHRASES = { beside: ', beside the code', apart: ', in separate directories', nowhere: '' } as const;
