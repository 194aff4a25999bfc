import type { ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { BubblewrapEnd } from '../shared/bubblewrap.ts';

/** Why the launcher ended a job. */
export type KillReason = 'deadline' | 'output';

export interface JobLimits {
  readonly deadlineMs: number;
  readonly memoryBytes: number;
  readonly processes: number;
  readonly outputBytes: number;
}

/**
 * Describes how a process ended: a machine-readable reason and a message for people.
 * @param outputEnd the tail of its output
 */
export function describeJobEnd(
  { exitCode, hasRun, over }: BubblewrapEnd,
  {
    cut,
    bounds,
    outputEnd,
  }: { readonly cut: KillReason | undefined; readonly bounds: JobLimits; readonly outputEnd: string },
): Pick<ObservedJob, 'state' | 'problem' | 'exitCode'> {
  const failed = (reason: NonNullable<ObservedJob['problem']>['reason'], message: string) => {
    return { state: 'failed', problem: { reason, message }, ...(exitCode !== null && { exitCode }) } as const;
  };
  if (cut === 'deadline') {
    const minutes = Math.round(bounds.deadlineMs / 60_000);
    return failed('deadline', `The job timed out after ${minutes} min. Increase jobs.deadline, or split the task.`);
  }
  if (cut === 'output') {
    return failed(
      'exit',
      `The job printed more than ${formatMib(bounds.outputBytes)}, probably in an endless loop. Check \`mindmesh runs output\`.`,
    );
  }
  if (over === 'memory') {
    const fix = 'Increase jobs.memoryLimit, or reduce the parallelism of builds and tests.';
    return failed('memory', `The job used more than ${formatMib(bounds.memoryBytes)} of memory. ${fix}`);
  }
  if (over === 'processes') {
    return failed(
      'exit',
      `The job exceeded the limit of ${bounds.processes} processes. Reduce the parallelism of builds and tests.`,
    );
  }
  if (!hasRun)
    return failed('unplaceable', `The job could not be started on this machine: ${outputEnd.trim().slice(-300)}`);
  if (exitCode === 0) return { state: 'succeeded', exitCode };
  return failed('exit', `The agent exited with code ${exitCode}. Run \`mindmesh runs output\` to see its last output.`);
}

function formatMib(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}
