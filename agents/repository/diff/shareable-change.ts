import type { MeshEvent } from '#protocols/events/event.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import { parseReviewCommand } from '#roles/policy/review.ts';
import type { ShareableChange } from '#roles/ports/forge/shareable-change.ts';
import { isPathReadable, isPathSelected } from '#roles/text/patterns/selection.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { GatedFile } from '../../context/gate/gate-changes.ts';
import type { ReviewSettingsSource } from '../../context/settings/repository-settings.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { hasForeignBranch, isHarmless } from '../../context/task/fork-files.ts';
import { replaceExcludedOrigins } from '../../context/task/moved-files.ts';
import { openGate } from '../../context/task/open-gate.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { findSkipReason } from './changed-files.ts';
import { countOtherFiles } from './other-files.ts';
import { loadPushers } from './pushers.ts';
import { findReviewExclusion } from './review-scope.ts';
import { hasMaskedValues, listMaskedNotes } from './unjudged-files.ts';

const NO_FORGE = { cause: 'diff', problem: 'the orchestrator has no credentials for the forge' } as const;
const REFUSED = { cause: 'diff', problem: 'the forge denied access to the diff' } as const;

/**
 * Loads the diff of a pull request for another org, which never gets more than a local reviewer would.
 * @returns undefined if the event is not about a pull request
 * @throws MeshError while the forge is unavailable
 */
export async function loadShareableChange(
  event: MeshEvent,
  { forge, reviewDefaults }: Pick<ReviewSettingsSource, 'forge' | 'reviewDefaults'>,
  signal: AbortSignal,
): Promise<ShareableChange | undefined> {
  const { repository, data } = event;
  const number = data.pullRequest?.number ?? (data.issue?.isPullRequest === true ? data.issue.number : undefined);
  if (number === undefined || repository === '') return undefined;
  if (forge === undefined) return NO_FORGE;
  const pull = data.pullRequest ?? (await unlessRefused(forge.pullRequest({ repository, number }, signal), signal));
  if (pull === undefined) return REFUSED;
  const read = await loadSettingsWithProblems({
    repository,
    branch: data.defaultBranch,
    forge,
    reviewDefaults,
    signal,
  });
  if (read.lacksExclusions === true) return { cause: 'settings', problem: read.problems.join('; ') };
  const { reviews } = read.settings;
  const isRequested = data.asked !== undefined || parseReviewCommand(event)?.name === 'review';
  const facts = { ...pull, base: pull.base.ref, commits: isNewHead(event) ? data.pullRequest?.commits : undefined };
  const pushers = await loadPushers(reviews, { ...pull, repository }, { forge, signal, event });
  const exclusion = isRequested ? undefined : findReviewExclusion(reviews, { ...facts, pushers });
  if (exclusion !== undefined) return { leftOut: exclusion.setting, because: exclusion.because };
  const commits = { base: pull.base.sha, head: pull.head.sha };
  // A file that only the change itself excludes stays without its patch, so that the partner's review cannot pass it.
  const gate = openGate({ repository, branch: data.defaultBranch, forge, reviewDefaults, signal }, async () => ({
    number,
    ...commits,
  }));
  const changed = await unlessRefused(gate.forge?.changedFiles({ repository, number, commits }, signal), signal);
  if (changed === undefined) return REFUSED;
  const reviewed = changed.items.filter(({ path }) => isPathSelected(reviews.paths, path));
  const items = await replaceExcludedOrigins(
    reviewed.map(({ keysDigest: _, hasMaskedAddition: _masked, ...file }: GatedFile) => file),
    (path) => isPathReadable(reviews.paths, path),
    // What was excluded does not leave the org. The file counts as unread, so that the partner's review cannot pass it.
    async () => undefined,
  );
  // A partner skips files by their paths, and gets no masked value, so its review of a fork's change may lack some.
  const isSkipped = (file: GatedFile) =>
    !isPathSelected(reviews.paths, file.path) || findSkipReason(file) || file.hasMaskedAddition;
  const cut =
    changed.cut ||
    (changed.items.some((file) => isSkipped(file) && !isHarmless(file)) &&
      (await hasForeignBranch(
        await unlessRefused(forge.pullRequest({ repository, number }, signal), signal),
        forge,
        signal,
      )));
  if (items.length === 0 && changed.items.length > 0 && !cut) {
    return { leftOut: 'reviews.paths', because: 'it excludes every changed file' };
  }
  const current = data.pullRequest === undefined ? await refreshEvent(event, pull.labels, forge, signal) : event;
  const masked = reviewed.filter(hasMaskedValues);
  const notes = { caveats: listMaskedNotes(masked), otherFiles: countOtherFiles(changed.items, reviewed, masked) };
  return { head: commits.head, files: { items, cut }, current, ...(masked.length > 0 && { masked: notes }) };
}

/** A comment event has no commit. Since the comment, the head may have moved or the repository become private. */
async function refreshEvent(
  event: MeshEvent,
  labels: readonly string[],
  forge: SealedForge,
  signal: AbortSignal,
): Promise<MeshEvent> {
  const { issue } = event.data;
  const isNowPrivate = await unlessRefused(forge.isPrivate?.({ repository: event.repository }, signal), signal);
  const isPrivate = event.data.private !== false || isNowPrivate !== false;
  const data = { ...event.data, private: isPrivate, ...(issue && { issue: { ...issue, labels: [...labels] } }) };
  return { ...event, data };
}
