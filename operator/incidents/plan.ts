import { findAlertRepository } from '#agents/investigate/alert-repository.ts';
import { isInvestigation } from '#agents/investigate/diagnosis.ts';
import { ALERT_MEMORY_MS } from '#agents/investigate/incidents/incidents.ts';
import { getAlertDecision, loadIncident } from '#agents/investigate/incidents/queries.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Result } from '#protocols/work/result.ts';
import type { ForgeCommand } from '#protocols/work/thread-command.ts';
import { canRunCommand, chooseIssueRepository } from '#roles/policy/thread-commands.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { isReplay } from '../notices/alerts/notifications.ts';

export interface Diagnosis {
  readonly event: MeshEvent;
  readonly slot: SlotId;
  readonly result: Result;
}

/** Returns the events of an alert's incident and their replays. Without incidents, the alert's group stands for one. */
export async function loadIncidentEvents(alert: MeshEvent, parts: EventHistoryParts): Promise<EventHistory[]> {
  const { tables } = parts;
  const incident = getAlertDecision(alert.id, tables)?.incident;
  const members = incident === undefined ? [] : await loadIncident(incident, tables);
  const subjects = new Set([alert.subject, ...members.map(({ subject }) => subject)]);
  const ids = (await Array.fromAsync(subjects, (subject) => loadSubjectEventIds(subject, tables))).flat();
  const getAge = (id: EventId) => (getEventRow(id, tables)?.at ?? 0) - (getEventRow(alert.id, tables)?.at ?? 0);
  const isInGroup = (id: EventId) => !isReplay(id) && getAge(id) >= 0 && getAge(id) <= ALERT_MEMORY_MS;
  const own = new Set<string>([alert.id, ...(incident ? members.map((row) => row.eventId) : ids.filter(isInGroup))]);
  const wanted = ids.filter((id) => own.has(id) || isReplay(id));
  const histories = await Array.fromAsync(wanted, (id) => loadEventHistory(id, parts));
  return histories.filter(({ eventId, event }) => own.has(eventId) || own.has(event?.causationid ?? ''));
}

export function isDiagnosis(result: Result): boolean {
  return getAnswerer(result).judges || result.isFromLeads === true;
}

/** The latest comes first. A new investigation of an alert replaces the earlier one, whose suspect it may have cleared. */
export function listDiagnoses(histories: readonly EventHistory[]): Diagnosis[] {
  const all = histories.flatMap(({ event, tasks }) =>
    tasks.filter(isInvestigation).flatMap(({ slot, done }) => (event && done ? { ...done, event, slot } : [])),
  );
  const sorted = all.filter(({ result }) => isDiagnosis(result)).sort((a, b) => b.at - a.at);
  const byAlert = Map.groupBy(sorted, ({ event, result }) => `${event.causationid ?? event.id} ${result.cluster}`);
  // Leads judge no change, so they clear no suspect.
  return [...byAlert.values()].flatMap((group) =>
    group.slice(0, group.findIndex(({ result }) => !result.isFromLeads) + 1 || 1),
  );
}

export interface MeshView {
  readonly self: NodeCard;
  readonly roster: Pick<Roster, 'members'>;
  /** The org's nodes, which may be down. */
  readonly cards: readonly NodeCard[];
}

export function refuse(problem: string, fix: string): MeshError {
  return new MeshError('command-refused', { problem, fix });
}

/** Returns what a command would act on, and the generals of the nodes that can run it, once for each node. */
export function planForgeCommand(
  name: ForgeCommand['name'],
  diagnoses: readonly Diagnosis[],
  view: MeshView,
): { readonly command: ForgeCommand; readonly generals: readonly string[] } | MeshError {
  const diagnosis = diagnoses.find(({ result }) => name === 'issue' || result.change?.verdict === 'suspect');
  if (diagnosis === undefined) {
    const [latest] = diagnoses;
    if (latest === undefined)
      return refuse('this incident has no diagnosis yet', 'Wait for one, or use `investigate`.');
    const isUnconfirmed = latest.result.change?.verdict === 'unconfirmed';
    const problem = isUnconfirmed ? 'the suspect change is unconfirmed' : 'no diagnosis names a suspect change';
    return refuse(problem, 'If you know the cause, revert it on the forge.');
  }
  const { event, slot, result } = diagnosis;
  const suspect = result.change?.suspect?.repository;
  const named = findAlertRepository(event, view);
  const able = view.cards.flatMap((card) => {
    const repository = name === 'revert' ? suspect : chooseIssueRepository(card.alertIssues, named);
    if (repository === undefined || !canRunCommand(card, { name, repository })) return [];
    // Only a built-in general is sure to exist when the task starts.
    return card.generals.flatMap((general) => (findGeneralKind(general.name) ? { ...general, repository } : []));
  });
  // Every aggregator must choose the same repository, whatever the order of its cards.
  const [repository] = able.some((each) => each.repository === named)
    ? [named]
    : able.map((each) => each.repository).sort();
  if (repository !== undefined) {
    const generals = able.flatMap((each) => (each.repository === repository ? each.name : []));
    return { command: { name, repository, eventId: event.id, slot }, generals };
  }
  const where = 'on an up-to-date node with generals and a forge credential';
  return name === 'revert'
    ? refuse(
        `no node may open a pull request in ${suspect}`,
        `Set effects.pullRequests to "on", and list the repository in alerts.repositories, ${where}.`,
      )
    : refuse(
        'no node may open an issue for this alert',
        `Set effects.issues to "on" and alerts.issues.fallback to a repository, ${where}. alerts.issues.repositories applies only if the alert has the label repository.`,
      );
}
