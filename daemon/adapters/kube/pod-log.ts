import { hasCode, MeshError } from '#protocols/errors.ts';
import type { KubeClient } from './client.ts';
import { hasKubeStatus } from './cluster-errors.ts';
import { AGENT } from './job-manifest.ts';

/** Each line begins with its time: `2026-01-31T10:00:00.12Z `. */
const TIMESTAMPED_LINE = /^(\S+?)(?:\.\d+)?Z (.*)$/s;

/**
 * Reads the log of a Pod from its first line. Each call continues where the previous one was cut off, so a broken
 * connection loses nothing. The API server can only resume at a full second and repeats its lines, so as many lines as
 * were already read of that second are skipped. Exact times do not help, because lines of standard output and standard
 * error are not ordered by time.
 */
export class PodLog {
  readonly #client: Pick<KubeClient, 'lines'>;
  readonly #pod: string;
  /** The newest second of which a line was read, and the number of lines read since it began. */
  #second = '';
  #linesRead = 0;

  constructor(pod: string, { client }: { readonly client: Pick<KubeClient, 'lines'> }) {
    this.#client = client;
    this.#pod = pod;
  }

  /**
   * Ends with the available lines or, with `follow`, when the container or the connection ends.
   * @throws MeshError `not-found` once the Pod is gone
   */
  async *lines({ follow, signal }: { readonly follow: boolean; readonly signal: AbortSignal }): AsyncGenerator<string> {
    const query = {
      container: AGENT,
      timestamps: 'true',
      follow: String(follow),
      ...(this.#second !== '' && { sinceTime: `${this.#second}Z` }),
    };
    const log = { resource: 'pods', name: this.#pod, part: 'log', query, signal } as const;
    let linesToSkip = this.#linesRead;
    try {
      for await (const line of this.#client.lines(log)) {
        if (linesToSkip > 0) linesToSkip -= 1;
        else yield `${this.#consumeLine(line)}\n`;
      }
    } catch (error) {
      signal.throwIfAborted();
      if (hasKubeStatus(error, 404))
        throw new MeshError(
          'not-found',
          { what: 'Pod', id: this.#pod },
          { cause: error, fix: 'The Pod was deleted. Run `mindmesh runs output RUN` to see the stored output.' },
        );
      if (!follow || !hasCode(error, 'cluster-unavailable')) throw error;
    }
  }

  #consumeLine(line: string): string {
    const [, second = '', text = line] = TIMESTAMPED_LINE.exec(line) ?? [];
    if (second > this.#second) {
      this.#second = second;
      this.#linesRead = 0;
    }
    if (second === this.#second) this.#linesRead += 1;
    return text;
  }
}
