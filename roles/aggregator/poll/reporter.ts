import { type ErrorCode, type Facts, MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import type { Act } from '../../ports/forge/feed.ts';
import type { Ingest } from '../../ports/ingest.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { loadStoredEvent } from '../../replica/queries/stored-records.ts';
import { attachFullBody } from '../delivery.ts';
import { NORMALIZERS } from '../normalize.ts';
import { derivePolledId } from './act-matcher.ts';
import type { ReportedActs } from './cursor.ts';

export interface ReporterParts {
  readonly ingest: Pick<Ingest, 'admit'>;
  readonly journal: Pick<Journal, 'read'>;
  readonly tables: Tables;
  readonly runtime: Runtime;
}

interface ReporterOptions {
  readonly org: string;
  readonly source: Source;
  readonly repository: string;
}

/** An act as it was polled now, and as it was stored before. */
interface DuplicateAct {
  readonly polled: MeshEvent;
  readonly stored: MeshEvent;
}

/**
 * Stores the event of an act durably, and adds the act to `reported`.
 * @param changedAfter see `PollOrigin`
 * @throws MeshError if the aggregator rejects it
 */
export type Reporter = (act: Act, reported: ReportedActs, changedAfter?: number) => Promise<DuplicateAct | undefined>;

export function createReporter({ org, source, repository }: ReporterOptions, parts: ReporterParts): Reporter {
  const { host } = parseRepositoryName(repository);
  return async (act, reported, changedAfter) => {
    const { name, payload } = await act.describe();
    const id = derivePolledId(source, repository, act.id);
    const normalized = NORMALIZERS[source](name, id, payload, { org, host, receivedAt: parts.runtime.wall() });
    if (normalized.status !== 'event') return undefined;
    const content = attachFullBody(normalized.event, Buffer.from(JSON.stringify(payload, stringifyBigInt)));
    const polled = { paired: Object.values(reported).map(({ eventId }) => eventId), changedAfter };
    const key = act.key && computeDigest([normalized.event.repository, act.key], 32);
    const outcome = await parts.ingest.admit({ status: 'event', ...content, mac: key ?? id, act: key, polled }, source);
    if (outcome.status === 'refused') throw new MeshError(outcome.code, outcome.facts as Facts<ErrorCode>);
    const eventId = 'eventId' in outcome ? outcome.eventId : id;
    reported[act.id] = { at: act.at, eventId };
    const stored = outcome.status === 'duplicate' ? await loadStoredEvent(eventId, parts) : undefined;
    return stored && { polled: normalized.event, stored };
  };
}

/** Returns the acts from `since` on that are not reported yet, oldest first. */
export function selectNewActs(acts: readonly Act[], since: number, reported: ReportedActs): Act[] {
  return acts.filter(({ id, at }) => at >= since && !Object.hasOwn(reported, id)).sort((a, b) => a.at - b.at);
}

function stringifyBigInt(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
