import type { EventId } from '#protocols/ids.ts';
import { ENDING_LIMITS, type KeptEnding } from '#protocols/records/alert-ending.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, timestamp } from '#protocols/time.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import { FLAP_WINDOW_MS, isQuiet } from '#roles/policy/alerts.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { isAlertNotification } from '#roles/replica/tables/events.ts';
import { type DiagnosedAlert, findCurrent } from '../incidents/diagnoses.ts';
import { loadIncident } from '../incidents/incident.ts';
import { findIncidentId, listIncidentIds } from '../incidents/members.ts';
import { computeRecallKey, digestLabels } from '../incidents/same-place.ts';
import { loadEnding } from './ending.ts';
import { type EndingKey, findLastEnd, loadEndings } from './table.ts';

/** An ending is recorded within seconds, but another orchestrator may have recorded a later one first. */
const CATCH_UP_MARGIN_MS = HOUR_MS;

/** A time in which alerts with the same labels fired, with pauses that count as flapping. */
interface Outage {
  readonly key: EndingKey;
  readonly alerts: DiagnosedAlert[];
  readonly startedAt: number;
  endedAt: number;
}

/**
 * Records how the alerts of an incident have ended, and again when their diagnosis is replaced. Every orchestrator watches
 * until the record exists, so any can take over.
 */
export class EndingRecorder extends Follower {
  readonly #parts: FollowerParts;

  constructor(parts: FollowerParts) {
    super('cannot record how an alert ended', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    const { tables, runtime } = this.#parts;
    const since = (await findLastEnd(runtime.wall(), tables)) - CATCH_UP_MARGIN_MS;
    const ids: EventId[] = [];
    for await (const { eventId, at } of eachListed(EVENT_LISTS.notifications, tables)) {
      if (at < since) break;
      ids.push(eventId);
    }
    // The oldest first, so that the next start continues here if this one is interrupted.
    for (const id of ids.toReversed()) this.#follow(id);
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'event' && isAlertNotification(record.event.id)) this.#follow(record.event.id);
    // The result of a task may arrive before the decision that it belongs to, but the event settles after both.
    const id = record.type === 'done' || record.type === 'settled' ? record.eventId : undefined;
    if (id !== undefined && (isAlertNotification(id) || id.startsWith('replay:'))) this.#follow(id);
  }

  #follow(eventId: EventId): void {
    const parts = this.#parts;
    const work = async () => {
      const ids = isAlertNotification(eventId)
        ? await listIncidentIds(eventId, parts)
        : [await findIncidentId(eventId, parts)];
      for (const id of ids.filter((each) => each !== undefined))
        this.schedule(`incident ${id}`, async () => ((await this.#record(id)) ? MINUTE_MS : undefined), parts.graceMs);
      return undefined;
    };
    this.schedule(eventId, work);
  }

  /** @returns whether an ending still waits for the owner */
  async #record(id: EventId): Promise<boolean> {
    const { options, runtime, tables, journal, isOwner } = this.#parts;
    const { alerts, notifications } = await loadIncident(id, { journal, tables, clusterLabel: options.clusterLabel });
    const now = timestamp(runtime);
    const due = [];
    for (const outage of listOutages(alerts, options.clusterLabel)) {
      const known = await loadEndings(outage.key, now, tables);
      // The same outage, before a flap or in another incident.
      const earlier = known.find(
        (each) =>
          each.startedAt - FLAP_WINDOW_MS <= outage.endedAt && outage.startedAt <= each.endedAt + FLAP_WINDOW_MS,
      );
      const oldest = known[ENDING_LIMITS.perAlert - 1]?.endedAt ?? now - ENDING_LIMITS.days * DAY_MS;
      const [diagnosis] = findCurrent(outage.alerts).diagnoses;
      const diagnosedAt = diagnosis && diagnosis.at > (earlier?.diagnosedAt ?? 0) ? diagnosis.at : undefined;
      const isNews = outage.endedAt > (earlier?.endedAt ?? oldest) || (earlier && diagnosedAt);
      if (isNews) due.push({ ...outage, earlier, diagnosedAt });
    }
    if (due.length === 0) return false;
    if (!isOwner(notifications[0]?.row.subject ?? '')) return due.some(({ endedAt }) => now - endedAt < DAY_MS);
    const endings: KeptEnding[] = [];
    for (const { key, alerts, earlier, ...outage } of due) {
      const ending = await loadEnding(alerts, this.#parts, { earlier });
      if (ending === undefined) continue;
      const changes = ending.changes.map(({ title: _title, ...change }) => change);
      // A flapping alert is not investigated again.
      const { diagnosis, suspect, diagnosedAt } = outage.diagnosedAt ? { ...ending, ...outage } : { ...earlier };
      endings.push({ ...ending, ...key, diagnosis, suspect, diagnosedAt, changes });
    }
    await appendOutcomeItems('endings', endings, now, journal);
    return false;
  }
}

/** Returns the outages that have ended. */
function listOutages(alerts: readonly DiagnosedAlert[], clusterLabel: string | undefined): Outage[] {
  const outages: Outage[] = [];
  const latest = new Map<string, Outage>();
  for (const alert of alerts.filter(({ severity }) => !isQuiet(severity)).sort((a, b) => a.startedAt - b.startedAt)) {
    const { labels, startedAt, end: { at: endedAt = Infinity } = {} } = alert;
    const key = { alert: computeRecallKey(labels, clusterLabel), labelsDigest: digestLabels(labels) };
    const last = latest.get(key.alert + key.labelsDigest);
    const outage = last && startedAt <= last.endedAt + FLAP_WINDOW_MS ? last : { key, alerts: [], startedAt, endedAt };
    if (outage !== last) outages.push(outage);
    latest.set(key.alert + key.labelsDigest, outage);
    outage.alerts.push(alert);
    outage.endedAt = Math.max(outage.endedAt, endedAt);
  }
  return outages.filter(({ endedAt }) => Number.isFinite(endedAt));
}
