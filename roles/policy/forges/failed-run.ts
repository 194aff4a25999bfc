import { isMeshStatusUrl } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { areChecksFinished } from './forges.ts';

/** `error` is a state of commit statuses. */
const FAILED_CONCLUSIONS: readonly (string | undefined)[] = ['failure', 'timed_out', 'error'];
/** Commit statuses have no state for cancelled jobs. Gitea, CircleCI and Jenkins describe them so. */
const CANCELLED_DESCRIPTION = /^(?:has been )?cancell?ed\b|\b(?:were canceled|was aborted)$/i;

/**
 * Whether an event reports that a CI run failed. GitHub Actions also reports each job and the workflow, but only the
 * check suite counts: every GitHub App and every poll gets it.
 */
export function isFailedRun(event: Pick<MeshEvent, 'type' | 'data'>): boolean {
  const { check } = event.data;
  return check !== undefined && areChecksFinished(event) && isFailedJob(check) && !isMeshStatusUrl(check.url);
}

export function isFailedJob({ conclusion, summary = '' }: { conclusion?: string; summary?: string }): boolean {
  return FAILED_CONCLUSIONS.includes(conclusion) && !CANCELLED_DESCRIPTION.test(summary.trim());
}
