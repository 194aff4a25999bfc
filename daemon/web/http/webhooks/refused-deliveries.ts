import type { IncomingHttpHeaders } from 'node:http';
import { BoundedMap } from '#lib/bounded-map.ts';
import type { MeshError } from '#protocols/errors.ts';
import type { Source } from '#protocols/names.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import type { FailingHook } from '#roles/ports/ingest.ts';

interface RefusedHookEntry extends FailingHook {
  /** Monotonic milliseconds. */
  readonly at: number;
  /** Another webhook of the source has been accepted since, so this one may have been replaced. */
  isOvertaken: boolean;
}

/** Anybody can forge webhook ids, so only the newest are kept. */
const MAX_HOOKS = 8;

/** Remembers each webhook whose last delivery was rejected, until one of its deliveries is accepted. */
export class RefusedDeliveries {
  readonly #now: () => number;
  readonly #hooks = new BoundedMap<string, RefusedHookEntry>(MAX_HOOKS);

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Ignores requests from scanners, and this node's own errors, which are reported separately. */
  refused(source: Source, headers: IncomingHttpHeaders, error: Pick<MeshError, 'http' | 'message' | 'fix'>): void {
    if (error.http >= 500 || !isFromKnownSender(source, headers)) return;
    const hook = getHookKey(source, headers);
    const count = (this.#hooks.get(hook)?.count ?? 0) + 1;
    const { message: problem, fix } = error;
    this.#hooks.set(hook, { source, hook, count, problem, fix, at: this.#now(), isOvertaken: false });
  }

  accepted(source: Source, headers: IncomingHttpHeaders): void {
    if (this.#hooks.size === 0) return;
    this.#hooks.delete(getHookKey(source, headers));
    for (const other of this.#hooks.values()) other.isOvertaken ||= other.source === source;
  }

  list(): FailingHook[] {
    for (const { hook, at, isOvertaken } of this.#hooks.values()) {
      if (this.#now() - at >= (isOvertaken ? HOUR_MS : DAY_MS)) this.#hooks.delete(hook);
    }
    return [...this.#hooks.values()];
  }
}

function isFromKnownSender(source: Source, headers: IncomingHttpHeaders): boolean {
  if (source === 'github') return headers['x-github-delivery'] !== undefined;
  const isSigned = Object.keys(headers).some((name) => name === 'authorization' || name.includes('signature'));
  return isSigned || /^(Alertmanager|Grafana)/.test(headers['user-agent'] ?? '');
}

function getHookKey(source: Source, headers: IncomingHttpHeaders): string {
  const id = String(headers['x-github-hook-id']);
  return source === 'github' && /^\d{1,20}$/.test(id) ? `${source} ${id}` : source;
}
