export interface ForgeRead<T> {
  /** Equal for reads that send the same requests. */
  readonly key: string;
  /** What the result depends on: the issue or pull request of the event, or the branches of its repository. */
  readonly of: 'subject' | 'branches';
  run(signal: AbortSignal): Promise<T>;
}

/** Runs a read for one event, or returns the result of an equal one. Callers must not modify the result. */
export type ShareRead = <T>(read: ForgeRead<T>, signal: AbortSignal) => Promise<T>;

export const UNSHARED: ShareRead = (read, signal) => read.run(signal);
