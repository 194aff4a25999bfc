type Work = () => Promise<void>;

/** Limits how many jobs run at once for each key. The others start in order of arrival. */
export class KeyedLimiter {
  readonly #concurrency: number;
  readonly #lanes = new Map<string, { running: number; readonly waiting: Work[] }>();

  constructor(concurrency: number) {
    this.#concurrency = concurrency;
  }

  /** @param work must not reject, because nobody awaits it */
  run(key: string, work: Work): void {
    const lane = this.#lanes.getOrInsertComputed(key, () => ({ running: 0, waiting: [] }));
    if (lane.running >= this.#concurrency) return void lane.waiting.push(work);
    lane.running++;
    void work().finally(() => {
      lane.running--;
      const next = lane.waiting.shift();
      if (next !== undefined) this.run(key, next);
      else if (lane.running === 0) this.#lanes.delete(key);
    });
  }
}
