import { type BorderReply, digestOfShared } from '../../protocols/border.ts';
import { type EventId, EventIdSchema, generalOfSlot, SlotIdSchema } from '../../protocols/ids.ts';
import { borrowedName, lentTaskOf } from '../../protocols/lent-work.ts';
import type { OrgPolicy } from '../ports/org-policy.ts';
import type { Tables } from '../ports/tables.ts';
import { loadStory, type StoryParts } from '../replica/queries/event-histories.ts';
import { placedRecordsOf } from '../replica/tables/places.ts';

export interface SharedCodeParts extends StoryParts {
  readonly policy: Pick<OrgPolicy, 'share'>;
  /** Returns the address of a repository, and a token that only reads it; no token if everybody can read it. */
  readonly access: (repository: string) => Promise<{ readonly url: string; readonly token?: string }>;
}

/**
 * Gives another org the code of a task that it works on for this one, if the policy shares that now (T4): one
 * repository, to read, for at most an hour.
 */
export async function sharedCode(org: string, task: string, parts: SharedCodeParts): Promise<BorderReply> {
  for (const { eventId, slot } of await borrowedTasks(org, parts.tables)) {
    const { event, tasks } = await loadStory(eventId, parts);
    if (tasks.some((each) => each.slot === slot && each.plan.own)) continue;
    const general = generalOfSlot(slot).slice(0, -borrowedName('', org).length);
    const shared = event && parts.policy.share(org, general, event);
    if (shared?.allowed !== true || lentTaskOf({ eventId, slot }, digestOfShared(shared.event)) !== task) continue;
    if (shared.code !== true || event?.repository === '') return refused('no rule shares the code of this task');
    const code = await parts.access(event?.repository ?? '');
    if (code.token === undefined && event?.data.private !== false) {
      return refused('only a GitHub App can give access to one private repository, and this org has none');
    }
    return { type: 'code', ...code };
  }
  return refused('there is no such task, or what the policy shares of it has changed');
}

/** Returns the tasks of open events that were given to generals of the org. */
async function borrowedTasks(org: string, tables: Tables) {
  const open = (await tables.range('open')).map(([key]) => EventIdSchema.parse(key));
  return open.flatMap((eventId: EventId) => {
    const slots = new Set(placedRecordsOf(eventId, tables).flatMap(({ slot }) => slot ?? []));
    const ofOrg = [...slots].map((slot) => SlotIdSchema.parse(slot));
    return ofOrg
      .filter((slot) => generalOfSlot(slot).endsWith(borrowedName('', org)))
      .map((slot) => ({ eventId, slot }));
  });
}

function refused(reason: string): BorderReply {
  return { type: 'refused', reason, final: true };
}
