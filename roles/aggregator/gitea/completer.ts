import { sleep } from '#lib/sleep.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import { backoffMs } from '../../policy/backoff.ts';
import type { Webhook } from '../../ports/ingest.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Completer } from '../aggregator.ts';
import { AUTHORED_PARTS } from '../github/envelope.ts';
import { getObject, getString } from '../json.ts';
import type { EventDelivery } from '../prepare-delivery.ts';
import { type Act, type ActParts, findActs } from './find-acts.ts';
import { normalizeTranslated } from './normalize.ts';

/**
 * Gitea disconnects after 5 s but never retries a webhook, so a late event is better than an incomplete one. A
 * shutdown waits this long.
 */
export const DEADLINE_MS = 15_000;

type Deliveries = Awaited<ReturnType<Completer['complete']>>;

export interface GiteaCompleterParts {
  /** Absent if this node has no token. */
  readonly gitea: ActParts | undefined;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'log'>;
}

/** Fetches the data that Gitea's payloads omit. If that fails, the event is kept and its author is untrusted. */
export class GiteaCompleter implements Completer {
  readonly #parts: GiteaCompleterParts;
  /** The last delivery in progress for each subject. */
  readonly #last = new Map<string, Promise<unknown>>();

  constructor(parts: GiteaCompleterParts) {
    this.#parts = parts;
  }

  async complete(delivery: EventDelivery): Promise<Deliveries> {
    const { subject } = delivery.event;
    const inOrder = Promise.all([this.#completeInTime(delivery), this.#last.get(subject)]).then(([own]) => own);
    this.#last.set(subject, inOrder);
    const deliveries = await inOrder;
    if (this.#last.get(subject) === inOrder) this.#last.delete(subject);
    return deliveries;
  }

  async #completeInTime({ partial, written: _stale, ...delivery }: EventDelivery): Promise<Deliveries> {
    if (partial === undefined) return [delivery];
    const { runtime } = this.#parts;
    const lookUp = (signal: AbortSignal) => this.#retry(() => this.#lookUp(delivery, partial, signal), signal);
    try {
      const acts = await runWithTimeout(lookUp, { ms: DEADLINE_MS }, runtime);
      const [first = delivery, ...others] = acts.flatMap((act, i) => toDelivery(act, delivery, i === 0) ?? []);
      return [first, ...others];
    } catch (error) {
      const fix = 'check gitea.url and gitea.token of this node';
      const facts = { eventId: delivery.event.id, problem: errorMessage(error), fix };
      runtime.log.warn(facts, 'cannot fetch the details of a Gitea event; treating its author as untrusted');
      return [markIncomplete(delivery)];
    }
  }

  async #retry<T>(attempt: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { runtime } = this.#parts;
    for (let tries = 0; ; tries++) {
      try {
        return await attempt();
      } catch (error) {
        if (!asMeshError(error).retryable) throw error;
        await sleep(runtime, backoffMs(tries, runtime.random()), signal);
        if (signal.aborted) throw error;
      }
    }
  }

  async #lookUp({ event }: EventDelivery, partial: Webhook, signal: AbortSignal): Promise<Act[]> {
    const { gitea } = this.#parts;
    const { repository } = event;
    if (gitea === undefined && listAuthoredParts(partial).length === 0) return [partial];
    if (gitea === undefined) throw new MeshError('forge-unconfigured', { repository });
    const found = await findActs({ ...gitea, ...partial, event, signal });
    const acts = found.length > 0 ? found : [partial];
    const associations = new Map<string, string>();
    for (const login of new Set(acts.flatMap(listAuthoredParts).map(({ author }) => author))) {
      associations.set(login, await gitea.lookups.association({ repository, login }, signal));
    }
    return acts.map((act) => withAssociations(act, associations));
  }
}

function listAuthoredParts({ payload }: Webhook): { readonly key: string; readonly author: string }[] {
  return AUTHORED_PARTS.flatMap((key) => {
    const part = getObject(payload, key);
    const author = getString(getObject(part, 'user'), 'login');
    // Migrated content is attributed to the account that migrated it.
    return author === '' || getString(part, 'original_author') !== '' ? [] : [{ key, author }];
  });
}

function withAssociations(act: Act, associations: ReadonlyMap<string, string>): Act {
  const parts = listAuthoredParts(act).map(({ key, author }) => [
    key,
    { ...getObject(act.payload, key), author_association: associations.get(author) },
  ]);
  return { ...act, payload: { ...act.payload, ...Object.fromEntries(parts) } };
}

/** The first event keeps the delivery id, which people search for. */
function toDelivery(act: Act, delivery: EventDelivery, isFirst: boolean): EventDelivery | undefined {
  const { id, org, time, repository, subject, dataref } = delivery.event;
  const digest = act.key && computeDigest([repository, act.key], 32);
  const ownId = isFirst || digest === undefined ? id : buildEventId('gitea', digest);
  const result = normalizeTranslated(act, ownId, { org, receivedAt: Date.parse(time), isDelivery: true });
  if (result.status !== 'event') return undefined;
  const isRepositoryWide = result.event.subject === result.event.source;
  const event = { ...result.event, ...(isRepositoryWide && { subject }), ...(dataref && { dataref }) };
  return { ...delivery, event, ...(digest && { mac: digest, act: digest }) };
}

/** Marks the association as missing, which `mindmesh explain` shows. */
function markIncomplete(delivery: EventDelivery): EventDelivery {
  const { event } = delivery;
  const truncated = [...(event.data.truncated ?? []), 'authorassociation'];
  return { ...delivery, event: { ...event, data: { ...event.data, truncated } } };
}
