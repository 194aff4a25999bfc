/** Space on the file system that holds the data directory. */
export interface DiskSpaceProbe {
  /**
   * Returns the bytes that this process may still write, and the total size. Rejects if the file system cannot be read.
   */
  read(): Promise<{ readonly freeBytes: number; readonly totalBytes: number }>;
  /** Returns the bytes that the store takes. Rejects if it cannot be read. */
  storeBytes(): Promise<number>;
}

/** A file that reserves space, so that it can be released when the disk is full (L8). */
export interface BallastFile {
  /** 0: there is no such file. */
  readonly bytes: number;
  isHeld(): Promise<boolean>;
  /** Resolves to whether the file exists now. */
  make(): Promise<boolean>;
  release(): Promise<void>;
}
