export interface ForgeRead<T> {
  /** Equal for reads that send the same requests. */
  readonly key: string;
  /** What the result depends on: the event's issue or pull request, the branches of its repository, or one commit. */
  readonly of: 'subject' | 'branches' | 'commit';
  run(signal: AbortSignal): Promise<T>;
}

/** Runs a read for one event, or returns the result of an equal one. Callers must not modify the result. */
export type ShareRead = <T>(read: ForgeRead<T>, signal: AbortSignal) => Promise<T>;

export const UNSHARED: ShareRead = (read, signal) => read.run(signal);
