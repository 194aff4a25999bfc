import { listAlertKeys } from '../../../agents/investigate/incidents/keys.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildEventId, buildSlotId, type EventId, type PeerId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { normalizeAlertmanager } from '../../../roles/aggregator/alerts/normalize.ts';
import type { PreviousNotification } from '../../../roles/aggregator/normalizer.ts';
import { pullRequestEvent } from '../../fakes/events.ts';
import { distributionRecord, doneRecord, eventRecord, resultOf, settledRecord } from '../../fakes/records.ts';

const GENERAL = 'triage-general';
const OPEN_INCIDENTS = 5;
const GROUPS_PER_INCIDENT = 3;
/** Within the default retention. */
const HISTORY_MS = 6 * DAY_MS;

interface Firing {
  readonly name: string;
  readonly at: number;
  /** Absent: it still fires. */
  readonly endedAt?: number;
  readonly groups?: number;
  readonly alertsPerGroup?: number;
}

/** Collects the records of diagnosed incidents and of other events, as an aggregator and an orchestrator write them. */
export class StoredIncidents {
  readonly records: MeshRecord[] = [];
  readonly #peer: PeerId;
  readonly #previous = new Map<string, PreviousNotification>();
  #number = 0;

  constructor(peer: PeerId) {
    this.#peer = peer;
  }

  /**
   * Adds the same seven incidents among a number of other events. Of ten such events, four are pushes, two open and
   * merge a pull request in the alerts' repository, two are an incident of a new group, and two an earlier firing of a
   * group of the seven.
   * @returns an open incident, one that has ended, and one that has lasted through all other events
   */
  addWeek(events: number, now: number): Readonly<Record<'open' | 'ended' | 'long', EventId>> {
    const [start, end] = [now - HISTORY_MS, now - 3 * HOUR_MS];
    const stepMs = Math.floor((end - start) / (events / 10));
    const names = [...Array.from({ length: OPEN_INCIDENTS }, (_, i) => `Open${i}`), 'Ended'];
    for (let i = 0; i < events / 10; i++) {
      const at = start + i * stepMs;
      for (const kind of [
        'pr_created',
        'commit_graph',
        'commit_graph',
        'commit_graph',
        'commit_graph',
        'pr_merged',
      ] as const)
        this.#addChange(kind, i, at);
      for (const name of [`Past${i}`, names[i % names.length] ?? '']) this.add({ name, at, endedAt: at + MINUTE_MS });
    }
    const groups = GROUPS_PER_INCIDENT;
    const long = this.add({ name: 'Long', at: start, endedAt: end, groups });
    const ended = this.add({ name: 'Ended', at: now - 2 * HOUR_MS, endedAt: now - HOUR_MS, groups });
    const [open = long] = names.slice(0, -1).map((name) => this.add({ name, at: now - HOUR_MS, groups }));
    return { open, ended, long };
  }

  /** Adds an incident whose first notification is investigated. Those of one name share their groups. */
  add({ name, at, endedAt, groups = 1, alertsPerGroup = 1 }: Firing): EventId {
    const incident = buildEventId('alertmanager', `notification-${this.#number}`);
    for (const time of endedAt === undefined ? [at] : [at, endedAt])
      for (let group = 0; group < groups; group++) {
        const labels = { alertname: name, namespace: `team-${group}`, severity: 'critical', repository: 'acme/app' };
        const alerts = Array.from({ length: alertsPerGroup }, (_, i) => ({
          status: time === at ? 'firing' : 'resolved',
          labels: { ...labels, service: `${name}-${i}` },
          annotations: { summary: '7 % of requests fail' },
          startsAt: new Date(at).toISOString(),
          endsAt: new Date(time).toISOString(),
        }));
        const commonLabels = alerts.length === 1 ? alerts[0]?.labels : labels;
        this.#notify({ groupKey: `${name}/${group}`, commonLabels, alerts }, time + group, incident);
      }
    return incident;
  }

  #notify(payload: { readonly groupKey: string } & Record<string, unknown>, at: number, incident: EventId): void {
    const id = buildEventId('alertmanager', `notification-${this.#number}`);
    const context = { org: 'acme', receivedAt: at, previous: this.#previous.get(payload.groupKey) };
    const { event, alerts } = normalizeAlertmanager('', id, JSON.parse(JSON.stringify(payload)), context);
    this.#previous.set(payload.groupKey, { at, alerts });
    const { subject, kind } = event;
    const isFirst = id === incident;
    const plan = isFirst
      ? { reason: 'first' }
      : kind === 'needs_attention'
        ? { reason: 'covered', coveredBy: incident }
        : { reason: 'resolved' };
    const facts = { receivedAt: at, severity: 'critical' as const, keys: listAlertKeys(event), distance: 0 };
    const alert = { incident, isInvestigated: isFirst, ...plan, ...facts };
    const [number, slot, own] = [this.#number++, buildSlotId(GENERAL), { at, eventId: id }];
    const candidates = [{ peer: this.#peer, cluster: 'prod-us', score: 0, rank: 0, reason: 'free' }];
    const slots = isFirst ? [{ slot, general: GENERAL, candidates }] : [];
    const result = { ...resultOf('The database refuses connections.'), general: GENERAL, engine: 'model' as const };
    this.records.push(
      eventRecord(number, { at, alerts, event }),
      distributionRecord(number, [], { ...own, subject, kind, slots, alert }),
      ...(isFirst ? [doneRecord(number, { ...own, slot, result })] : []),
      settledRecord(number, own),
    );
  }

  #addChange(kind: MeshEvent['kind'], pull: number, at: number): void {
    const number = this.#number++;
    const subject = kind === 'commit_graph' ? 'acme/app@main' : `acme/app#${pull + 1}`;
    const { data } = pullRequestEvent({ number: pull + 1, merged: kind === 'pr_merged' });
    const event = { kind, subject, time: new Date(at).toISOString(), data: kind === 'commit_graph' ? {} : data };
    this.records.push(
      eventRecord(number, { at }, event),
      distributionRecord(number, [], { at, subject, kind, slots: [] }),
      settledRecord(number, { at }),
    );
  }
}
