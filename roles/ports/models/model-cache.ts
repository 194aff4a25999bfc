/** Caches model answers on this node by request. May evict anything at any time, and never throws. */
export interface ModelCache {
  /** Returns the answer stored under this key, unless it has expired. */
  get(key: string): Promise<string | undefined>;
  put(key: string, answer: string): Promise<void>;
}
