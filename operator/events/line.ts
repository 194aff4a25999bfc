import { findPlace } from '#agents/investigate/incidents/place.ts';
import type { EventState } from '#protocols/api/event-state.ts';
import type { EventLine } from '#protocols/api/operator.ts';
import { formatPlace } from '#protocols/display/alert-text.ts';
import { AlertOutcomeSchema } from '#protocols/records/alert-decision.ts';
import { combineIncompleteStates } from '#protocols/work/incomplete.ts';
import { readAlertLabels } from '#roles/policy/alerts.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import {
  combineTaskOutcomes,
  type EventHistory,
  isEnded,
  type RecordedTaskState,
} from '#roles/replica/tables/event-history.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { findHold } from '../work/task-hold.ts';

/** Most advanced first: one running task is more informative than three offered ones. */
const STATES_BY_PROGRESS = ['running', 'failed', 'accepted', 'offered'] as const satisfies readonly RecordedTaskState[];

function deriveEventState({ settled, distribution, tasks }: EventHistory): EventState {
  if (settled !== undefined) return settled.outcome;
  if (distribution === undefined) return 'received';
  const open = tasks.filter((task) => !isEnded(task));
  const furthest = STATES_BY_PROGRESS.find((state) => open.some((task) => task.state === state));
  if (furthest === 'offered' && distribution.alert?.startsAt !== undefined) return 'waiting';
  if (furthest !== undefined) return furthest;
  return distribution.waiting.length > 0 || tasks.length === 0 ? 'waiting' : combineTaskOutcomes(tasks);
}

type EventFacts = Pick<Row<'events'>, 'eventId' | 'at' | 'kind' | 'type' | 'subject' | 'repository' | 'actor'>;

/** Returns one line of the list of events. */
export function toEventLine(row: EventFacts, history: EventHistory): EventLine {
  const { eventId, at, kind, type, subject, repository, actor } = row;
  const details = { ...pickTitle(history), ...describeCommand(history), ...describeProgress(history) };
  return { eventId, at, kind, type, subject, repository, actor, ...details };
}

export function describeCommand({ command }: EventHistory): Pick<EventLine, 'command' | 'actor'> | undefined {
  return command && { command: command.name, actor: command.by };
}

/** Like `toEventLine`, from the history alone; undefined until the event itself arrives. */
export function eventLineFromHistory(history: EventHistory): EventLine | undefined {
  const { event, eventId, receivedAt } = history;
  return event && toEventLine({ ...event, eventId, at: receivedAt ?? 0 }, history);
}

function describeProgress(history: EventHistory): Pick<EventLine, 'state' | 'hold' | 'incomplete' | 'alert'> {
  // The event of a campaign settles before its work starts.
  if (history.event?.data.campaign !== undefined) return { state: 'started' };
  const alert = AlertOutcomeSchema.optional().parse(history.distribution?.alert);
  const incomplete =
    alert?.reason === 'limit'
      ? 'not-done'
      : combineIncompleteStates(history.tasks.flatMap(({ done }) => done?.result ?? []));
  const holds = history.tasks.filter((task) => !isEnded(task)).map((task) => findHold(task));
  const hold = holds.includes(undefined) ? undefined : holds[0];
  return {
    state: deriveEventState(history),
    ...(hold && { hold }),
    ...(incomplete && { incomplete }),
    ...(alert && { alert }),
  };
}

function pickTitle({ event }: EventHistory): Pick<EventLine, 'title'> {
  if (event === undefined || event.data.lentTo?.sealed !== undefined) return {};
  const title = getEventTitle(event);
  const found = findPlace([readAlertLabels(event)]);
  // A notification describes only its new alerts, so its Pod may be one of several.
  const place = formatPlace(Number(event.data.facts?.firing) > 1 ? { ...found, pods: [] } : found);
  return title === event.type ? {} : { title: place ? `${title} in ${place}` : title };
}
