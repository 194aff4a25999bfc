/** Load that a submitter generates. */
export interface Load {
  /** Number of concurrent tasks: the next one is submitted when one has returned. */
  readonly inFlight: number;
  readonly seconds: number;
  /** Seconds before the measurement; tasks in them do not count. */
  readonly warmupSeconds: number;
  /** Size of a task in bytes. */
  readonly bytes: number;
}

/** Results: the duration of each task that was submitted within the measured seconds, in milliseconds. */
export interface Measured {
  readonly seconds: number;
  /** Number of tasks including the warm-up, for processor time per task. */
  readonly total: number;
  /** From the submitting call until the submitter knows the durable result. */
  readonly roundTrip: Float64Array;
}

/** A system that processes tasks: a worker, a submitter, and anything in between. */
export interface Contender {
  readonly name: string;
  /** Process ids by purpose. */
  readonly pids: Readonly<Record<string, number>>;
  /** Facts about the setup, for the report. */
  readonly setup: Readonly<Record<string, string>>;
  /** Whether its processes keep working after the last task. */
  readonly hasBackgroundWork?: true;
  run(load: Load): Promise<Measured>;
  stop(): Promise<void>;
}

/** Size of a result in bytes: about that of one of our records. */
export const RESULT_BYTES = 900;

/** Keeps `inFlight` tasks running and measures each one. */
export async function submitAll(load: Load, submit: (number: number) => Promise<void>): Promise<Measured> {
  const start = performance.now() + load.warmupSeconds * 1_000;
  const end = start + load.seconds * 1_000;
  const roundTrip: number[] = [];
  let made = 0;
  const worker = async () => {
    // If the machine stalls, a single task may outlast the measured seconds; then the next one counts.
    for (let called = performance.now(); called < end || roundTrip.length === 0; called = performance.now()) {
      await submit(made++);
      if (called >= start) roundTrip.push(performance.now() - called);
    }
  };
  await Promise.all(Array.from({ length: load.inFlight }, worker));
  return { seconds: (performance.now() - start) / 1_000, total: made, roundTrip: Float64Array.from(roundTrip) };
}
