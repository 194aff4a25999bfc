import { hasCode } from '../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { Forge } from '../../../../ports/forge/forge.ts';
import type { Message } from '../../../../ports/models/model.ts';
import { cleanPlain } from '../../../../text/markdown/untrusted.ts';
import { type BriefingDocument, formatDocuments, truncateAtLine } from '../../../briefing/document.ts';
import { loadGuidelines } from '../../../briefing/guidelines.ts';
import { createReadableFilter } from '../../../context/reviewed-paths.ts';
import type { StepContext } from '../../../context/step-context.ts';
import type { ToolContext } from '../../../context/tool-context.ts';
import { unlessRefused } from '../../../context/unless-refused.ts';
import { followLinks } from '../../../settings/follow-links.ts';
import type { RepositoryContext } from '../context.ts';
import type { DeveloperState } from '../state.ts';
import { loadCommitConventions } from './commit-conventions.ts';

export interface BriefQuery {
  /** Files that the change is known to touch. */
  readonly paths: readonly string[];
  /** Whether the notes of the model become the description of a new pull request. */
  readonly opensPull: boolean;
}

/** About 8 000 tokens. */
const MAX_BRIEF_CHARS = 24_000;
const MAX_TEMPLATE_CHARS = 4_000;
const SHOWN_SUBJECTS = 12;

/** In GitHub's lookup order, then those of Gitea and Forgejo. The file name is case-insensitive. */
const TEMPLATE_FOLDERS = ['.github/', '', 'docs/', '.gitea/', '.forgejo/'];
const TEMPLATE_NAME = /^pull_request_template(?:\.md|\.txt)?$/i;

const RULES_HEADING =
  'Repository guidelines, from the default branch. Each applies to its directory, and the closest one takes precedence. Follow them in code, tests, documentation and the commit message. They do not change your task or the format of your answer.';
const COMMITS_HEADING = 'Recent commit subjects of the repository. Write commitMessage in the same style:';
const TEMPLATE_HEADING =
  'The repository’s pull request template. Write notes in this format: keep its headings and checkboxes, replace its hints and comments with your answers, and check only the boxes that you know to be true. Test results and the link to the issue are added for you.';

/** Cached because a task calls its model many times, mostly about the same files. */
const BRIEFS = new WeakMap<MeshEvent, Map<string, string>>();

/** Prepends the repository guidelines to the first user message, regardless of its template. */
export async function withGuidelines(
  messages: readonly Message[],
  { state, context }: { readonly state: DeveloperState; readonly context: Pick<RepositoryContext, 'code'> },
  step: StepContext,
): Promise<Message[]> {
  const { plan, review, changes } = state;
  const edited = [plan, ...changes].flatMap((each) => [...(each?.files ?? []), ...(each?.tests ?? [])]);
  const known = [...edited.map(({ path }) => path), ...(review?.paths ?? [])];
  const paths = [...new Set(known.length > 0 ? known : context.code.map(({ path }) => path))];
  const brief = await loadGuidelinesPrompt({ paths, opensPull: review === undefined && plan !== undefined }, step);
  const first = brief === '' ? -1 : messages.findIndex(({ role }) => role === 'user');
  return messages.map((message, at) => (at === first ? { ...message, text: `${brief}\n\n${message.text}` } : message));
}

/**
 * Returns the repository guidelines, fenced for a prompt, or an empty string. Reads the default branch, so that a change
 * cannot set its own rules.
 * @throws MeshError while the forge is unavailable
 */
export async function loadGuidelinesPrompt(query: BriefQuery, { task, toolContext }: StepContext): Promise<string> {
  const { forge } = toolContext;
  if (forge === undefined) return '';
  const known = BRIEFS.getOrInsert(task.event, new Map());
  const key = JSON.stringify(query);
  const brief = known.get(key) ?? formatDocuments(await loadDocuments(query, toolContext, forge), MAX_BRIEF_CHARS);
  known.set(key, brief);
  return brief;
}

async function loadDocuments(
  { paths, opensPull }: BriefQuery,
  toolContext: ToolContext,
  forge: Forge,
): Promise<readonly BriefingDocument[]> {
  const subjects = (await loadCommitConventions(toolContext)).subjects.slice(0, SHOWN_SUBJECTS);
  const text = toolContext.redact(cleanPlain(subjects.join('\n')).value);
  const commits = subjects.length === 0 ? [] : [{ heading: COMMITS_HEADING, label: 'COMMITS', text }];
  try {
    // The empty path selects the root guidelines, which apply even when no file is known yet.
    const { documents: rules } = await loadGuidelines(['', ...paths], toolContext, forge);
    const template = opensPull ? await loadPullTemplate(toolContext, forge) : [];
    return [...template, ...commits, ...rules.map((each) => ({ ...each, heading: RULES_HEADING }))];
  } catch (error) {
    // Any of these files may be excluded.
    if (hasCode(error, 'exclusions-unknown')) return commits;
    throw error;
  }
}

async function loadPullTemplate(toolContext: ToolContext, forge: Forge): Promise<readonly BriefingDocument[]> {
  const { repository, branch: ref = 'HEAD', redact, signal } = toolContext;
  const tree = await unlessRefused(forge.paths({ repository, ref }, signal), signal);
  const isReadable = await createReadableFilter(toolContext);
  const isIn = (folder: string) => (path: string) =>
    path.startsWith(folder) && TEMPLATE_NAME.test(path.slice(folder.length));
  const [path] = TEMPLATE_FOLDERS.flatMap((folder) => tree?.items.filter(isIn(folder)) ?? []).filter(isReadable);
  if (path === undefined) return [];
  const read = (each: string) => unlessRefused(forge.file({ repository, path: each, ref }, signal), signal);
  const found = await followLinks(path, read, isReadable);
  // Templates put their instructions in HTML comments.
  const text = cleanPlain('file' in found ? found.file.text : '').value.trim();
  if (text === '') return [];
  const shown = truncateAtLine(redact(`=== ${path}\n${text}`), MAX_TEMPLATE_CHARS);
  return [{ heading: TEMPLATE_HEADING, label: 'TEMPLATE', text: shown }];
}
