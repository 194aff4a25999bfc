import type { EventState } from '../../../protocols/api/event-state.ts';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { incompleteStateOf } from '../../../protocols/incomplete.ts';
import { titleOf } from '../../policy/title.ts';
import { isEnded, outcomeOfTasks, type Story, type TaskState } from '../../replica/tables/event-history.ts';
import type { Row } from '../../replica/tables/rows.ts';

/** Most advanced first: one running task says more than three offered ones. */
const FURTHEST = ['running', 'failed', 'accepted', 'offered'] as const satisfies readonly TaskState[];

function stateOfEvent({ settled, distribution, tasks }: Story): EventState {
  if (settled !== undefined) return settled.outcome;
  if (distribution === undefined) return 'received';
  const open = tasks.filter((task) => !isEnded(task));
  const furthest = FURTHEST.find((state) => open.some((task) => task.state === state));
  if (furthest !== undefined) return furthest;
  return distribution.waiting.length > 0 || tasks.length === 0 ? 'waiting' : outcomeOfTasks(tasks);
}

/** Returns one line of the list of events. */
export function eventLine(row: Row<'events'>, story: Story): EventLine {
  const { eventId, at, kind, type, subject, repository, actor } = row;
  return { eventId, at, kind, type, subject, repository, actor, ...titleIn(story), ...progressOf(story) };
}

/** Returns the same from a story alone; undefined until the event itself arrives. */
export function eventLineOfStory(story: Story): EventLine | undefined {
  const { event, eventId, receivedAt } = story;
  if (event === undefined) return undefined;
  const { kind, type, subject, repository, actor } = event;
  const about = { eventId, at: receivedAt ?? 0, kind, type, subject, repository, actor };
  return { ...about, ...titleIn(story), ...progressOf(story) };
}

function progressOf(story: Story): Pick<EventLine, 'state' | 'incomplete'> {
  const incomplete = incompleteStateOf(story.tasks.flatMap(({ done }) => done?.result ?? []));
  return { state: stateOfEvent(story), ...(incomplete && { incomplete }) };
}

function titleIn({ event }: Story): Pick<EventLine, 'title'> {
  if (event === undefined || event.data.lentTo?.sealed !== undefined) return {};
  const title = titleOf(event);
  return title === event.type ? {} : { title };
}
