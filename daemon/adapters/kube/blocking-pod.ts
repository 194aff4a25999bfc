import type { JobSpec } from '#roles/ports/runs/jobs.ts';
import { parseJobLabels } from './job-manifest.ts';
import type { KubePod } from './object-schemas.ts';

export function isPodActive({ status: { phase } }: KubePod): boolean {
  return phase !== 'Succeeded' && phase !== 'Failed';
}

/** Names of the workspaces that the Pod has mounted. */
export function getClaimNames({ spec }: KubePod): readonly string[] {
  return spec.volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
}

/**
 * Whether the Pod is being terminated and still has time to save its work. Pods on unresponsive machines are not waited
 * for.
 */
export function isInGracePeriod({ metadata: { deletionTimestamp }, status: { phase } }: KubePod, now: number): boolean {
  return phase === 'Running' && deletionTimestamp !== undefined && now < Date.parse(deletionTimestamp);
}

/**
 * Whether the Pod of another job still occupies the run or workspace of this one. Its Job may be gone already: when
 * someone deletes a Job by hand, Kubernetes ends the Pod a moment later.
 * @param now wall clock, milliseconds
 */
export function isBlockingPod(pod: KubePod, { name, run, workspace }: JobSpec, now: number): boolean {
  const { metadata } = pod;
  const job = parseJobLabels(metadata.labels);
  if (job === undefined || job.name === name || !isPodActive(pod)) return false;
  const conflicts = job.run === run || (workspace !== undefined && getClaimNames(pod).includes(workspace));
  return conflicts && (metadata.deletionTimestamp === undefined || isInGracePeriod(pod, now));
}
