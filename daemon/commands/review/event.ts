import { sumBy } from '#lib/sum.ts';
import type { ReviewedChange } from '#protocols/api/review.ts';
import { AssociationSchema, type MeshEvent } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { DEFAULT_FORGE } from '#roles/policy/forges/forges.ts';
import type { ChangedFile, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { rankFiles } from '#roles/text/diff/rank.ts';

type ChangeSize = Pick<ReviewedChange, 'files' | 'additions' | 'deletions' | 'mainPath'>;

export function measureChange(files: readonly ChangedFile[]): ChangeSize {
  const sum = (field: 'additions' | 'deletions') => sumBy(files, (file) => file[field]);
  const ranked = rankFiles(files);
  const main = ranked.find(({ status }) => status !== 'removed') ?? ranked[0];
  const lines = { additions: sum('additions'), deletions: sum('deletions') };
  return { files: files.length, ...lines, mainPath: main?.path };
}

/** Returns the event that a mesh would get if this pull request were opened now. Settings are read from its base. */
export function createOpenedEvent(
  { repository, association, locked: _locked, mergeSha: _mergeSha, labels, ...pull }: ForgePullRequest,
  { files, additions, deletions }: ChangeSize,
  org: string,
  runtime: Runtime,
): MeshEvent {
  return createRootEvent({
    id: buildEventId('review', runtime.ulid()),
    source: pull.url || 'urn:mindmesh:review',
    type: DEFAULT_FORGE.openedType,
    subject: `${repository}#${pull.number}`,
    time: new Date(runtime.wall()).toISOString(),
    kind: 'pr_created',
    org,
    repository,
    actor: pull.author,
    actortype: pull.author.endsWith('[bot]') ? 'bot' : 'user',
    authorassociation: AssociationSchema.catch('UNKNOWN').parse(association),
    data: {
      action: 'opened',
      defaultBranch: pull.base.ref,
      pullRequest: { ...pull, labels: [...labels], changedFiles: files, additions, deletions },
    },
  });
}

/**
 * Marks the event as a manual request, like a replay: settings that disable automatic reviews do not apply, and the
 * pull request may already have remarks.
 * @param chosen generals that the user named, which never skip the change as irrelevant
 */
export function toRequestedEvent(event: MeshEvent, chosen: readonly string[]): MeshEvent {
  const asked = chosen.length > 0 ? { generals: [...chosen] } : {};
  return { ...event, causationid: event.id, data: { ...event.data, asked } };
}
