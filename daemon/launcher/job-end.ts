import type { ObservedJob } from '../../roles/ports/runs/jobs.ts';
import type { BubblewrapEnd } from '../sandbox/bubblewrap.ts';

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
    return failed('deadline', `It had not ended after ${minutes} min. Raise jobs.deadline, or ask for less at once.`);
  }
  if (cut === 'output') {
    return failed(
      'exit',
      `It printed more than ${formatMib(bounds.outputBytes)}: something in it is looping. Its output shows what.`,
    );
  }
  if (over === 'memory') {
    const fix = 'Raise jobs.memoryLimit, or have it build and test less at once.';
    return failed('memory', `It used more than ${formatMib(bounds.memoryBytes)} of memory. ${fix}`);
  }
  if (over === 'processes') {
    return failed(
      'exit',
      `It had more than ${bounds.processes} processes at one time. Have it build and test less at once.`,
    );
  }
  if (!hasRun) return failed('unplaceable', `It could not be started on this machine: ${outputEnd.trim().slice(-300)}`);
  if (exitCode === 0) return { state: 'succeeded', exitCode };
  return failed('exit', `Its agent ended with exit code ${exitCode}. \`mindmesh runs output\` shows its last output.`);
}

function formatMib(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}
