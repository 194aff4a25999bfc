import { BoundedMap } from '#lib/bounded-map.ts';
import { isObject } from '#lib/json.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, computeDigest, type EventId } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import { isFromForge, isNewHead, isPolled, POLLED_ID_MARK, shortTypeOf } from '../../policy/forges/forges.ts';
import type { PollOrigin } from '../../ports/ingest.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { loadStoredEvent } from '../../replica/queries/stored-records.ts';
import { listRepositoryNames } from '../../replica/tables/connections.ts';
import { getRow } from '../../replica/tables/rows.ts';
import type { EventDelivery } from '../prepare-delivery.ts';

/** Maximum difference between the time in a webhook and the API's time for the same act. */
const TOLERANCE_MS = 10_000;
/** How long before its webhook a busy forge may show a new head. */
const STATE_LEAD_MS = 120_000;
/** Only the latest repeats of an act are compared. */
const MAX_COMPARED = 100;
/** Retention frees the ordinals of old repeats, so a free ordinal need not be the last. */
const MAX_ORDINAL_GAP = 16;
const MAX_PAIRS = 10_000;

export interface ActMatcherParts {
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Tables;
  /** Whether any aggregator of the org polls the repository. */
  isPolled(repository: string): boolean;
}

interface StoredAct {
  readonly key: string;
  readonly eventIds: readonly EventId[];
  readonly event: MeshEvent;
}

/** The id is the same on every aggregator, and after a crash (I2). */
export function derivePolledId(source: Source, repository: string, actId: string): EventId {
  return `${source}${POLLED_ID_MARK}${computeDigest([repository.toLowerCase(), actId], 32)}` as EventId;
}

/**
 * Pairs webhooks with polled acts, one to one (I5). The two share neither an id nor their bytes, so in a polled
 * repository the key of an act is its signature and the ordinal of its repeat. Aggregators that receive both reports at
 * the same moment choose the same key, and the orchestrator drops one.
 */
export class ActMatcher {
  readonly #parts: ActMatcherParts;
  /** The last admission in progress for each subject. Each must see the previous one stored. */
  readonly #queues = new Map<string, Promise<unknown>>();
  /** Polled event → digest of the webhook that was its duplicate. A different webhook is a repeat of the act. */
  readonly #pairs = new BoundedMap<EventId, string>(MAX_PAIRS);

  constructor(parts: ActMatcherParts) {
    this.#parts = parts;
  }

  /** Admits the delivery under the key of its act. Deliveries from repositories that are not polled pass unchanged. */
  run<T>(delivery: EventDelivery, admit: (delivery: EventDelivery) => T | Promise<T>): T | Promise<T> {
    const signature = this.#isPolled(delivery) ? computeActSignature(delivery.event) : undefined;
    if (signature === undefined) return admit(delivery);
    const { subject } = delivery.event;
    const { written, ...rest } = delivery;
    const step = async () =>
      admit({ ...rest, ...(written && { at: written.at }), act: await this.#chooseKey(delivery, signature) });
    const outcome = (this.#queues.get(subject) ?? Promise.resolve()).then(step, step);
    this.#queues.set(subject, outcome);
    return outcome.finally(() => {
      if (this.#queues.get(subject) === outcome) this.#queues.delete(subject);
    });
  }

  #isPolled({ event, polled }: EventDelivery): boolean {
    if (polled !== undefined || !isFromForge(event)) return polled !== undefined;
    // A renamed repository is still polled under its old name.
    const names = [event.repository, ...listRepositoryNames(event, this.#parts.tables)];
    return names.some((name) => this.#parts.isPolled(name));
  }

  async #chooseKey({ event, polled, act, mac }: EventDelivery, { digest, nature }: ActSignature): Promise<string> {
    // An act that was traced to its timeline entry has that entry as its only key.
    if (act === mac) return act;
    if (nature === 'unique') return digest;
    const { stored, nextKey } = await this.#loadRepeats(digest);
    const match = polled ? matchPolled(event, polled, stored) : this.#matchWebhook(event, nature, stored);
    return match?.key ?? nextKey;
  }

  async #loadRepeats(digest: string): Promise<{ readonly stored: readonly StoredAct[]; readonly nextKey: string }> {
    const rows: Omit<StoredAct, 'event'>[] = [];
    let next = 0;
    for (let ordinal = 0; ordinal < next + MAX_ORDINAL_GAP; ordinal++) {
      const key = `${digest}.${ordinal}`;
      const eventIds = getRow(this.#parts.tables, 'acts', key);
      if (eventIds === undefined) continue;
      rows.push({ key, eventIds });
      next = ordinal + 1;
    }
    const stored: StoredAct[] = [];
    for (const row of rows.slice(-MAX_COMPARED)) {
      const event = row.eventIds[0] && (await loadStoredEvent(row.eventIds[0], this.#parts));
      if (event) stored.push({ ...row, event });
    }
    return { stored, nextKey: `${digest}.${next}` };
  }

  #matchWebhook(event: MeshEvent, nature: ActSignature['nature'], stored: readonly StoredAct[]): StoredAct | undefined {
    const webhook = digestContent(event);
    // An App and the repository may each have a hook.
    const twin = stored.find((act) => act.event.time === event.time && digestContent(act.event) === webhook);
    if (twin !== undefined) return twin;
    const match = stored.find(({ event: { id, time } }) => {
      const isUnpaired = isPolled({ id }) && (this.#pairs.get(id) ?? webhook) === webhook;
      const laterMs = Date.parse(time) - Date.parse(event.time);
      return isUnpaired && (nature === 'state' ? laterMs >= -STATE_LEAD_MS : Math.abs(laterMs) <= TOLERANCE_MS);
    });
    if (match !== undefined) this.#pairs.set(match.event.id, webhook);
    return match;
  }
}

function matchPolled(event: MeshEvent, polled: PollOrigin, stored: readonly StoredAct[]): StoredAct | undefined {
  const { paired, changedAfter } = polled;
  const unpaired = stored.filter(({ eventIds }) => !eventIds.some((id) => paired.includes(id)));
  if (changedAfter !== undefined)
    return unpaired.findLast((act) => Date.parse(act.event.time) >= changedAfter - TOLERANCE_MS);
  return unpaired.find((act) => Math.abs(Date.parse(act.event.time) - Date.parse(event.time)) <= TOLERANCE_MS);
}

/** Keys are sorted, because a stored event has them in the order of its schema. */
function digestContent({ time, data }: MeshEvent): string {
  const sortKeys = (_key: string, value: unknown) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => compareText(a, b))) : value;
  return computeDigest([time, JSON.stringify(data, sortKeys)]);
}

/** What a webhook and a poll agree on when they report the same act. Repeats of an act have the same signature. */
interface ActSignature {
  readonly digest: string;
  /** unique: cannot be repeated · timed: the forge records when it happened · state: a poll sees only its result. */
  readonly nature: 'unique' | 'timed' | 'state';
}

type Traits = readonly [ActSignature['nature'], ...(string | number | boolean | undefined)[]];

/** Returns undefined for events that are about neither a thread, a finished check nor a merge queue. */
function computeActSignature(event: MeshEvent): ActSignature | undefined {
  const traits = listTraits(event);
  if (traits === undefined) return undefined;
  const { repositoryId = event.repository, pullRequest, issue } = event.data;
  const scope = [event.type, repositoryId, (pullRequest ?? issue)?.number];
  return { nature: traits[0], digest: computeDigest([JSON.stringify([scope, traits])], 40) };
}

function listTraits(event: MeshEvent): Traits | undefined {
  const { action, check, comment, review, pullRequest, issue, label, facts } = event.data;
  if (shortTypeOf(event) === 'merge_group.checks_requested') return ['unique', String(facts?.headSha)];
  if (check?.status === 'completed') return ['timed', check.headSha, check.name, check.conclusion];
  const thread = pullRequest ?? issue;
  if (thread === undefined) return undefined;
  if (comment !== undefined) return action === 'created' ? ['unique', comment.id] : ['timed', comment.id, comment.body];
  if (review !== undefined) return ['timed', review.id, review.author];
  if (action === 'opened') return ['unique'];
  if (isNewHead(event)) return ['state', pullRequest?.head.sha];
  return action === 'edited' ? ['state', thread.body, pullRequest?.base.ref] : ['timed', event.kind, label];
}
