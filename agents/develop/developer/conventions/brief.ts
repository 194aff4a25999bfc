import { hasCode } from '#protocols/errors.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { GatedForge } from '../../../context/gate/forge-methods.ts';
import { followLinks } from '../../../context/settings/follow-links.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { ToolContext } from '../../../context/task/tool-context.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { type BriefingDocument, formatDocuments, truncateAtLine } from '../../../repository/briefing/document.ts';
import { loadGuidelines } from '../../../repository/briefing/guidelines.ts';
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

/**
 * Returns the repository guidelines, fenced for a prompt, or an empty string. Reads the default branch, so that a change
 * cannot set its own rules.
 * @throws MeshError while the forge is unavailable
 */
export async function loadGuidelinesPrompt(query: BriefQuery, { toolContext }: StepContext): Promise<string> {
  const { forge } = toolContext;
  return forge === undefined ? '' : formatDocuments(await loadDocuments(query, toolContext, forge), MAX_BRIEF_CHARS);
}

/** Like `loadGuidelinesPrompt`, for the guidelines that apply to `paths` and were not shown for the `known` paths. */
export async function loadNestedGuidelines(
  paths: readonly string[],
  known: readonly string[],
  { toolContext }: StepContext,
): Promise<string> {
  const { forge } = toolContext;
  if (forge === undefined) return '';
  const shown = new Set((await loadRules(known, toolContext, forge)).map(({ text }) => text));
  const added = (await loadRules(paths, toolContext, forge)).filter(({ text }) => !shown.has(text));
  return formatDocuments(added, MAX_BRIEF_CHARS);
}

async function loadRules(
  paths: readonly string[],
  toolContext: ToolContext,
  forge: GatedForge,
): Promise<readonly BriefingDocument[]> {
  // The empty path selects the root guidelines, which apply even when no file is known yet.
  const { documents } = await loadGuidelines(['', ...paths], toolContext, forge);
  return documents.map((each) => ({ ...each, heading: RULES_HEADING }));
}

async function loadDocuments(
  { paths, opensPull }: BriefQuery,
  toolContext: ToolContext,
  forge: GatedForge,
): Promise<readonly BriefingDocument[]> {
  const subjects = (await loadCommitConventions(toolContext)).subjects.slice(0, SHOWN_SUBJECTS);
  const text = toolContext.redact(cleanPlain(subjects.join('\n')).value);
  const commits = subjects.length === 0 ? [] : [{ heading: COMMITS_HEADING, label: 'COMMITS', text }];
  try {
    const rules = await loadRules(paths, toolContext, forge);
    const template = opensPull ? await loadPullTemplate(toolContext, forge) : [];
    return [...template, ...commits, ...rules];
  } catch (error) {
    // Any of these files may be excluded.
    if (hasCode(error, 'exclusions-unknown')) return commits;
    throw error;
  }
}

async function loadPullTemplate(toolContext: ToolContext, forge: GatedForge): Promise<readonly BriefingDocument[]> {
  const { repository, branch: ref = 'HEAD', redact, signal } = toolContext;
  const tree = await unlessRefused(forge.paths({ repository, ref }, signal), signal);
  const isIn = (folder: string) => (path: string) =>
    path.startsWith(folder) && TEMPLATE_NAME.test(path.slice(folder.length));
  const [path] = TEMPLATE_FOLDERS.flatMap((folder) => tree?.items.filter(isIn(folder)) ?? []);
  if (path === undefined) return [];
  const read = (each: string) => unlessRefused(forge.file({ repository, path: each, ref }, signal), signal);
  const found = await followLinks(path, read);
  // Templates put their instructions in HTML comments.
  const text = cleanPlain('file' in found ? found.file.text : '').value.trim();
  if (text === '') return [];
  const shown = truncateAtLine(redact(`=== ${path}\n${text}`), MAX_TEMPLATE_CHARS);
  return [{ heading: TEMPLATE_HEADING, label: 'TEMPLATE', text: shown }];
}
