import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { ENDING_LIMITS, type KeptEnding } from '#protocols/records/alert-ending.ts';
import { DAY_MS, MINUTE_MS, timestamp } from '#protocols/time.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { computeRecallKey } from '../incidents/keys.ts';
import { buildEnding } from './ending.ts';
import { type Firing, loadChangeEvents, loadDiagnoses, loadFirings } from './load.ts';
import { loadEndings } from './table.ts';

/** A time in which alerts of one name and workload fired, with pauses that count as flapping. */
interface Outage {
  readonly alert: string;
  readonly firings: Firing[];
  readonly startedAt: number;
  endedAt: number;
}

/** Records how the alerts of a group have ended. Every orchestrator watches until the record exists, so any can take over. */
export class EndingRecorder extends Follower {
  readonly #parts: FollowerParts;

  constructor(parts: FollowerParts) {
    super('cannot record how an alert ended', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    for await (const [subject] of eachRow(this.#parts.tables, 'alert_groups')) this.#schedule(subject);
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (decoded.ok && decoded.record.type === 'event' && isMonitoringAlert(decoded.record.event))
      this.#schedule(decoded.record.event.subject);
  }

  #schedule(subject: string): void {
    this.schedule(subject, async () => ((await this.#record(subject)) ? MINUTE_MS : undefined), this.#parts.graceMs);
  }

  /** @returns whether an ending still waits for its diagnosis, or for the owner */
  async #record(subject: string): Promise<boolean> {
    const { options, runtime, tables, journal, isOwner } = this.#parts;
    const parts = { ...this.#parts, clusterLabel: options.clusterLabel };
    const now = timestamp(runtime);
    const due = [];
    for (const outage of listOutages(await loadFirings(subject, parts), options.clusterLabel)) {
      const known = await loadEndings(outage.alert, now, tables);
      // The same outage, before a flap or in another group.
      const earlier = known.find(
        (each) =>
          each.startedAt - FLAP_WINDOW_MS <= outage.endedAt && outage.startedAt <= each.endedAt + FLAP_WINDOW_MS,
      );
      const oldest = known[ENDING_LIMITS.perAlert - 1]?.endedAt ?? now - ENDING_LIMITS.days * DAY_MS;
      if (outage.endedAt > (earlier?.endedAt ?? oldest)) due.push({ ...outage, earlier });
    }
    if (due.length === 0) return false;
    if (!isOwner(subject)) return due.some(({ endedAt }) => now - endedAt < DAY_MS);
    const events = await loadChangeEvents(due.flatMap(listSpans), parts);
    const endings: KeptEnding[] = [];
    for (const { alert, firings, earlier } of due) {
      const { alerts, isOpen } = await loadDiagnoses(firings, parts);
      if (isOpen) continue;
      const ending = buildEnding([...alerts, ...listSpans({ firings: [], earlier })], events);
      const changes = ending.changes.map(({ title: _title, ...change }) => change);
      // A flapping alert is not investigated again.
      const { diagnosis, suspect } = ending.diagnosis === undefined && earlier ? earlier : ending;
      endings.push({ ...ending, alert, diagnosis, suspect, changes });
    }
    await appendOutcomeItems('endings', endings, now, journal);
    return endings.length < due.length;
  }
}

function listSpans({ firings, earlier }: { readonly firings: readonly Firing[]; readonly earlier?: KeptEnding }) {
  return [...firings, ...(earlier ? [{ ...earlier, labels: {} }] : [])];
}

/** Returns the outages that have ended. */
function listOutages(firings: readonly Firing[], clusterLabel: string | undefined): Outage[] {
  const outages: Outage[] = [];
  const latest = new Map<string, Outage>();
  for (const firing of firings.toSorted((a, b) => a.startedAt - b.startedAt)) {
    const { startedAt, endedAt } = firing;
    const alert = computeRecallKey(firing.labels, clusterLabel);
    const last = latest.get(alert);
    const outage =
      last && startedAt <= last.endedAt + FLAP_WINDOW_MS ? last : { alert, firings: [], startedAt, endedAt };
    if (outage !== last) outages.push(outage);
    latest.set(alert, outage);
    outage.firings.push(firing);
    outage.endedAt = Math.max(outage.endedAt, endedAt);
  }
  return outages.filter(({ endedAt }) => Number.isFinite(endedAt));
}
