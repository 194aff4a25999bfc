import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Result } from '#protocols/work/result.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { isInvestigation } from '../diagnosis.ts';
import { getInterimResult } from '../interim-result.ts';
import type { TrackedAlert } from './ends.ts';
import { matchSamePlace } from './same-place.ts';

/** The history of a notification or of its replay, whose tasks investigate. */
export interface Investigation extends EventHistory {
  readonly notificationId: EventId;
}

export interface Diagnosis {
  readonly investigation: Investigation;
  readonly slot: SlotId;
  readonly result: Result;
  /** Wall-clock milliseconds. */
  readonly at: number;
  /** False if no model has answered, so that the result is the leads. */
  readonly isAnswered: boolean;
  /** Set for the leads of a task that still waits for its model. */
  readonly isInterim: boolean;
  /** When its task started. It has seen the alerts until then, at least as context. */
  readonly startedAt: number;
  /** The alerts that its investigation was to explain. */
  readonly examined: readonly TrackedAlert[];
}

export interface DiagnosedAlert extends TrackedAlert {
  /** The newest that is about it. */
  readonly diagnosis?: Diagnosis;
}

export interface DiagnosisParts {
  readonly tables: Tables;
  readonly clusterLabel?: string;
  /** Whether the leads of a task without a result count already. Default: they do. */
  readonly showsLeads?: (eventId: EventId, task: Task) => boolean;
}

/** Returns one diagnosis for each investigation and each cluster of its alerts, the one that counts most first. */
export function listAllDiagnoses(
  investigations: readonly Investigation[],
  alerts: readonly TrackedAlert[],
  parts: DiagnosisParts,
): Diagnosis[] {
  const byCluster = Map.groupBy(alerts, ({ labels }) => labels[parts.clusterLabel ?? DEFAULT_CLUSTER_LABEL]);
  const diagnoses = investigations.flatMap((investigation) => {
    const answers = listAnswers(investigation, parts);
    return [...byCluster].flatMap(([cluster, near]) => {
      const own = answers.filter(({ task }) => cluster === undefined || (task.cluster ?? cluster) === cluster);
      const [best] = own;
      if (best === undefined) return [];
      const { task, result, at } = best;
      const ids = new Set([investigation.notificationId, ...(result.examined ?? [])]);
      const examined = near.filter(({ notification }) => ids.has(notification.row.eventId));
      const isAnswered = own.some((each) => !each.result.isFromLeads);
      const state = { isAnswered, isInterim: task.done === undefined, startedAt: task.attempts[0]?.startedAt ?? at };
      return examined.length > 0 ? { investigation, slot: task.slot, result, at, ...state, examined } : [];
    });
  });
  return diagnoses.sort(compareDiagnoses);
}

/** The newest counts, whatever its confidence. An investigation in which the model has failed replaces nothing. */
function compareDiagnoses(a: Diagnosis, b: Diagnosis): number {
  return Number(b.isAnswered) - Number(a.isAnswered) || b.at - a.at;
}

/**
 * Several clusters may answer one investigation, and the order of their answers means nothing. So this prefers a model's
 * complete answer, then strong leads, then the most confident.
 */
function listAnswers({ eventId, tasks }: Investigation, { tables, showsLeads }: DiagnosisParts) {
  const rank = ({ incomplete, answer, isFromLeads }: Result) =>
    isFromLeads ? 2 * answer.confidence : (incomplete === undefined ? 2 : 0) + answer.confidence;
  return tasks
    .filter(isInvestigation)
    .flatMap((task) => {
      const answer =
        task.done ?? (showsLeads?.(eventId, task) === false ? undefined : getInterimResult(eventId, task, tables));
      return answer && isDiagnosis(answer.result) ? { task, result: answer.result, at: answer.at } : [];
    })
    .sort((a, b) => rank(b.result) - rank(a.result));
}

function isDiagnosis(result: Result): boolean {
  const { isFromLeads, passed, incomplete } = result;
  return (
    isFromLeads === true || (getAnswerer(result).judges && passed === undefined && incomplete?.state !== 'not-done')
  );
}

/**
 * Gives each alert its diagnosis. A diagnosis is about the alerts that it has examined, and about earlier alerts of the
 * same place. An incident may also have alerts of another workload, environment or tenant, which keep theirs.
 * @param diagnoses the one that counts most first
 */
export function diagnoseAlerts(alerts: readonly TrackedAlert[], diagnoses: readonly Diagnosis[]): DiagnosedAlert[] {
  const candidates = diagnoses.map((diagnosis) => {
    const { examined, startedAt } = diagnosis;
    const [own, isNear] = [new Set(examined), matchSamePlace(examined)];
    const isAbout = (alert: TrackedAlert) =>
      own.has(alert) || (alert.notification.row.at <= startedAt && isNear(alert));
    return { diagnosis, isAbout };
  });
  return alerts.map((alert) => ({ ...alert, diagnosis: candidates.find(({ isAbout }) => isAbout(alert))?.diagnosis }));
}

export interface CurrentDiagnoses {
  /** Those that no later one has replaced. The first is the current one. */
  readonly diagnoses: readonly Diagnosis[];
  /** The first of them that blames a change. */
  readonly suspect?: Diagnosis;
}

/** Says what counts for all alerts of an incident, or for some. */
export function findCurrent(alerts: readonly Pick<DiagnosedAlert, 'diagnosis'>[]): CurrentDiagnoses {
  const diagnoses = [...new Set(alerts.flatMap(({ diagnosis }) => diagnosis ?? []))].sort(compareDiagnoses);
  return { diagnoses, suspect: diagnoses.find(({ result }) => result.change?.verdict === 'suspect') };
}
