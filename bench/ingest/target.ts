/** A server under test: one or more processes that can be paused while another server is measured. */
export interface Target {
  readonly name: string;
  readonly url: string;
  readonly secret: string;
  /** Processes that serve requests, for their processor time. */
  readonly pids: readonly number[];
  /** Processes that are paused while another target is measured. */
  readonly pausedPids: readonly number[];
  /** Ends a turn of a target that is never paused: waits for the work that the load has left. */
  finish?(): Promise<void>;
  /** Checks after the load that every acknowledged delivery is stored, and returns the findings. */
  verify?(acknowledged: readonly string[]): Promise<Readonly<Record<string, number>>>;
  stop(): Promise<void>;
}

/** Pauses the processes of all other targets, so that their background work does not affect the measurement. */
export function isolate(chosen: Target, targets: readonly Target[]): void {
  for (const target of targets) {
    for (const pid of target.pausedPids) process.kill(pid, target === chosen ? 'SIGCONT' : 'SIGSTOP');
  }
}

export function release(targets: readonly Target[]): void {
  for (const pid of targets.flatMap(({ pausedPids }) => pausedPids)) process.kill(pid, 'SIGCONT');
}
