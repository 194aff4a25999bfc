import { truncate } from '#lib/truncate.ts';
import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import { isNewHead, isPullRequestProposed } from '#roles/policy/forges/forges.ts';
import { getHeadToReview } from '#roles/policy/review.ts';
import type { CommitRange } from '#roles/ports/forge/forge.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../markdown/outgoing.ts';
import { ROOT_AGENT_FILES } from './agent-files.ts';
import type { SettingsFile } from './repository-settings.ts';
import { describeSettingsEffect } from './settings-effect.ts';

export const SETTINGS_CHECK = 'mindmesh settings';
const MAX_TITLE_CHARS = 200;

/** A commit that may change the settings. */
export interface SettingsCommit {
  readonly sha: string;
  /** Its pull request, whose files have to be read; absent if the event names the files. */
  readonly pull?: { readonly number: number; readonly commits?: CommitRange };
}

/** Returns the commit of an event that may have changed the settings. */
export function findSettingsCommit(event: MeshEvent): SettingsCommit | undefined {
  const { push, pullRequest } = event.data;
  if (push !== undefined) {
    const isBranch = push.ref.startsWith('refs/heads/') && !push.deleted;
    return isBranch && push.commits.some(touchesSettings) ? { sha: push.after } : undefined;
  }
  const reviewed = getHeadToReview(event);
  const isNew = isPullRequestProposed(event) || isNewHead(event) || event.data.facts?.oldBase;
  if (!isNew || !reviewed || !pullRequest) return undefined;
  const { number, base } = pullRequest;
  const commits = base.sha === '' ? undefined : { base: base.sha, head: reviewed.head };
  return { sha: reviewed.head, pull: { number, commits } };
}

function touchesSettings({ added, modified }: { readonly added: string[]; readonly modified: string[] }): boolean {
  return [...added, ...modified].some((path) => REPOSITORY_SETTINGS_FILES.includes(path));
}

/** Builds the check for a commit: the list of checks shows its title, its details the whole effect or all problems. */
export function buildSettingsCheck(
  { path: file, read }: SettingsFile,
  { source, data }: MeshEvent,
  sha: string,
  redact: Redact,
): CheckBody {
  const [first, ...others] = read.problems.map((problem) => renderInline(problem, redact));
  const page = /^https?:/.test(source) ? { url: `${source}/blob/${sha}/${file}` } : {};
  const common = { name: SETTINGS_CHECK, ...page };
  if (first === undefined) {
    const effect = redact(describeSettingsEffect(read.settings, data.defaultBranch));
    const summary = `${file} is valid. These settings take effect on the default branch:\n\n${renderCode(effect, redact)}`;
    const hidden = ROOT_AGENT_FILES.filter((path) => !isPathReadable(read.settings.reviews.paths, path));
    const title = truncate(
      hidden.length === 0 ? effect : `Excludes the repository guidelines. ${effect}`,
      MAX_TITLE_CHARS,
    );
    if (hidden.length === 0) return { ...common, conclusion: 'success', title, summary };
    const warning = `Models cannot read the repository guidelines in ${hidden.join(', ')}, because \`reviews.paths\` excludes them. Use a narrower exclusion, such as \`!docs/**\`.`;
    return { ...common, conclusion: 'success', title, summary: `${summary}\n\n${warning}` };
  }
  const title = others.length === 0 ? first : `${first} (and ${others.length} more)`;
  const list = [first, ...others].map((problem) => `- ${problem}`).join('\n');
  const effect = read.lacksExclusions
    ? 'this stops all reviews, because the excluded paths are unknown'
    : 'defaults replace invalid settings';
  const summary = `${list}\n\nOn the default branch, ${effect}.`;
  return { ...common, conclusion: 'failure', title, summary };
}
