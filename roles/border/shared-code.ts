import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode } from '#protocols/errors.ts';
import { type EventId, EventIdSchema, generalOfSlot, SlotIdSchema } from '#protocols/ids.ts';
import { type BorderReply, digestSharedEvent } from '#protocols/orgs/border.ts';
import { borrowedName, deriveLentTaskId } from '#protocols/orgs/lent-work.ts';
import type { OrgPolicy } from '../ports/orgs/org-policy.ts';
import type { Tables } from '../ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '../replica/queries/event-histories.ts';
import { listRecordRefs } from '../replica/tables/record-positions.ts';

export interface SharedCodeParts extends EventHistoryParts {
  readonly policy: Pick<OrgPolicy, 'share'>;
  /**
   * Returns the URL of a repository and a read-only token; no token if it is public.
   * @throws MeshError `run-refused`
   */
  readonly access: (repository: string) => Promise<{ readonly url: string; readonly token?: string }>;
}

/**
 * Gives another org the code of a task that it runs for this one, if the policy currently shares it (T4): one
 * repository, read-only, for at most an hour.
 */
export async function grantSharedCode(org: string, task: string, parts: SharedCodeParts): Promise<BorderReply> {
  for (const { eventId, slot } of await listBorrowedTasks(org, parts.tables)) {
    const { event, tasks } = await loadEventHistory(eventId, parts);
    if (tasks.some((each) => each.slot === slot && each.plan.own)) continue;
    const general = generalOfSlot(slot).slice(0, -borrowedName('', org).length);
    const shared = event && parts.policy.share(org, general, event);
    if (shared?.allowed !== true || deriveLentTaskId({ eventId, slot }, digestSharedEvent(shared.event)) !== task)
      continue;
    if (shared.code !== true || event?.repository === '')
      return refuse('no rule in orgs.yaml shares the code of this task');
    const code = await ignoreError(parts.access(event?.repository ?? ''), (error) => hasCode(error, 'run-refused'));
    // The error names a file, which the other org must not learn.
    if (code === undefined)
      return refuse('the repository has excluded files that `reviews.allowInTests` does not list');
    if (code.token === undefined && event?.data.private !== false) {
      return refuse('only a GitHub App can give access to one private repository, and this org has none');
    }
    return { type: 'code', ...code };
  }
  return refuse('the task is unknown, or the sharing policy for it has changed');
}

/** Returns the tasks of open events that were given to generals of the org. */
async function listBorrowedTasks(org: string, tables: Tables) {
  const open = (await tables.range('open')).map(([key]) => EventIdSchema.parse(key));
  return open.flatMap((eventId: EventId) => {
    const slots = new Set(listRecordRefs(eventId, tables).flatMap(({ slot }) => slot ?? []));
    const slotIds = [...slots].map((slot) => SlotIdSchema.parse(slot));
    return slotIds
      .filter((slot) => generalOfSlot(slot).endsWith(borrowedName('', org)))
      .map((slot) => ({ eventId, slot }));
  });
}

function refuse(reason: string): BorderReply {
  return { type: 'refused', reason, final: true };
}
