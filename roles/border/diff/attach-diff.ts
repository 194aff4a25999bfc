import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { SharedEvent } from '#protocols/orgs/border.ts';
import { SHARED_DIFF_LIMITS } from '#protocols/orgs/shared-diff.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { jsonByteLength } from '../../policy/fit-answer.ts';
import type { ChangeLoader, MaskedFiles } from '../../ports/forge/shareable-change.ts';
import type { OrgPolicy } from '../../ports/orgs/org-policy.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { packDiff } from './pack-diff.ts';

export interface SharedDiffParts {
  readonly policy: Pick<OrgPolicy, 'share'>;
  /** Absent: no diff is shared. */
  readonly loadChange?: ChangeLoader;
  readonly redact: Redact;
}

/** The diff for an offer, or the repository setting that excludes the pull request. */
export type DiffAttachment =
  | {
      readonly diff?: SharedEvent['data']['diff'];
      readonly head?: string;
      readonly gap?: Incomplete;
      readonly masked?: MaskedFiles;
    }
  | { readonly leftOut: string; readonly because: string };

interface DiffRequest {
  readonly org: string;
  readonly general: string;
  readonly event: MeshEvent;
  readonly signal: AbortSignal;
}

/**
 * Returns the diff of an event if the policy shares it (T4). If it should be shared but cannot be, the partner gets the
 * rest of the event, and `gap` records that its answer is not a review of the change.
 * @throws MeshError while the forge is unavailable
 */
export async function loadDiffAttachment(request: DiffRequest, parts: SharedDiffParts): Promise<DiffAttachment> {
  const { org, general, event, signal } = request;
  const shared = parts.policy.share(org, general, event);
  // A coding agent reads the repository, and its task is found by the event without a diff.
  if (!shared.allowed || shared.diff !== true || hasTrait(general, 'develops')) return {};
  const change = await parts.loadChange?.(event, signal);
  if (change === undefined || 'leftOut' in change) return change ?? {};
  if ('cause' in change) return { gap: { state: 'not-done', ...change } };
  const withhold = (problem: string): DiffAttachment => ({ gap: { state: 'not-done', cause: 'diff', problem } });
  const now = parts.policy.share(org, general, change.current);
  if (!now.allowed || now.diff !== true) return withhold('orgs.yaml no longer shares the diff of this pull request');
  const room = Math.min(SHARED_DIFF_LIMITS.bytes, SHARED_DIFF_LIMITS.eventBytes - jsonByteLength(shared.event));
  return { ...packDiff(change.files, room, parts.redact), head: change.head, masked: change.masked };
}
