import { truncate } from '#lib/truncate.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Health, PollReport } from '#protocols/presence.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { error } from './concerns/concern.ts';

export interface HealthReportParts {
  /** Returns the concerns of this node, the most severe first. */
  readonly concerns: () => Promise<readonly Concern[]>;
  readonly assumedContexts?: () => readonly AssumedContext[] | undefined;
  readonly polls?: () => readonly PollReport[] | undefined;
  /** The most important first. */
  readonly posted?: () => Health['posted'];
  readonly settings: () => Health['settings'];
  readonly reviewRoutes?: () => Health['reviewRoutes'];
  /** Called when a concern appears or disappears, or a setting changes. */
  readonly changed: () => void;
  readonly redact: Redact;
  readonly runtime: Pick<Runtime, 'after' | 'ulid'>;
}

export const CHECK_INTERVAL_MS = 5_000;
/** Of each list. A presence above the size limit of gossip is not sent, and its node would look dead. */
const MAX_BYTES = 8 * 1024;
const MAX_CHARS = 600;
const MAX_ASSUMED_CONTEXTS = 5;

/** Keeps the health that this node announces with its presence (W1). */
export class HealthReport {
  readonly #parts: HealthReportParts;
  readonly #boot: string;
  #health: Health | undefined;
  #cancel = (): void => {};
  #isStopped = false;

  constructor(parts: HealthReportParts) {
    this.#parts = parts;
    this.#boot = parts.runtime.ulid();
  }

  get health(): Health | undefined {
    return this.#health;
  }

  /** Checks now, and then periodically. */
  async start(): Promise<void> {
    const { settings, changed, redact, runtime } = this.#parts;
    const concerns = await this.#parts.concerns().catch((cause: unknown) => [toCheckFailedConcern(cause)]);
    if (this.#isStopped) return;
    const previous = this.#health;
    const digests = settings();
    const reviewRoutes = this.#parts.reviewRoutes?.();
    const assumed = this.#parts.assumedContexts?.()?.slice(0, MAX_ASSUMED_CONTEXTS) ?? [];
    const polls = limitPolls(this.#parts.polls?.() ?? []);
    const posted = takeFitting(this.#parts.posted?.() ?? []);
    this.#health = {
      boot: this.#boot,
      ...limitConcerns(concerns, redact),
      ...(assumed.length > 0 && { assumedContexts: assumed }),
      ...(polls.length > 0 && { polls }),
      ...(posted.length > 0 && { posted }),
      ...(digests && { settings: digests }),
      ...(reviewRoutes !== undefined && reviewRoutes !== digests?.routes && { reviewRoutes }),
    };
    if (previous === undefined || fingerprintHealth(previous) !== fingerprintHealth(this.#health)) changed();
    this.#cancel();
    this.#cancel = runtime.after(CHECK_INTERVAL_MS, () => void this.start(), 'poll');
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }
}

function toCheckFailedConcern(cause: unknown): Concern {
  return error(
    'node',
    `this node cannot check its health: ${errorMessage(cause)}`,
    'Run `mindmesh doctor` on that node.',
  );
}

function limitConcerns(all: readonly Concern[], redact: Redact): Pick<Health, 'concerns' | 'omitted'> {
  const clean = (text: string) => truncate(redact(text), MAX_CHARS).toWellFormed();
  const concerns = takeFitting(
    all.values().map((each) => ({ ...each, problem: clean(each.problem), fix: clean(each.fix) })),
  );
  return concerns.length === all.length ? { concerns } : { concerns, omitted: all.length - concerns.length };
}

function limitPolls(all: readonly PollReport[]): PollReport[] {
  return takeFitting(all.toSorted((a, b) => Number(b.isFailing ?? false) - Number(a.isFailing ?? false)));
}

function takeFitting<T>(items: Iterable<T>): T[] {
  const taken: T[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += Buffer.byteLength(JSON.stringify(item));
    if (bytes > MAX_BYTES) break;
    taken.push(item);
  }
  return taken;
}

/** Ignores the texts: their counts and times change constantly, and can wait for the next regular presence. */
function fingerprintHealth({ concerns, omitted, settings, reviewRoutes }: Health): string {
  return JSON.stringify([concerns.map(({ level, about }) => [level, about]), omitted, settings, reviewRoutes]);
}
