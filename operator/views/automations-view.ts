import { loadCampaignView } from '#agents/automate/campaigns/view.ts';
import type { AutomationLine, LastRun } from '#protocols/api/automations.ts';
import type { ApprovalLine } from '#protocols/api/people.ts';
import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { formatCampaignState } from '#protocols/display/campaign-text.ts';
import { compareText, type EventId, generalOfSlot, type SlotId } from '#protocols/ids.ts';
import { findNextTime } from '#protocols/settings/cron.ts';
import { sumCosts, toCost } from '#protocols/work/cost.ts';
import { buildCronSubject } from '#protocols/work/cron.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getBrief } from '#roles/replica/queries/proposals.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { getTaskUsage } from '#roles/replica/tables/usage.ts';
import { pickWorstState } from '../results/subject-line.ts';
import { describeTaskState } from '../results/summary.ts';
import { MAX_COUNTED_DISTRIBUTIONS, type MatchPeriod } from '../routes/matches.ts';

interface RoutesOfGenerals {
  readonly generals: ReadonlyMap<string, GeneralDefinition>;
  readonly routes: readonly Pick<RouteRule, 'name' | 'schedule'>[];
}

/** Returns the Markdown generals by name, each with its last run. */
export async function loadAutomations(
  { generals, routes }: RoutesOfGenerals,
  { now, keepMs }: MatchPeriod,
  openApprovals: readonly Pick<ApprovalLine, 'subject'>[],
  parts: EventHistoryParts,
): Promise<AutomationLine[]> {
  const all = [...generals.values()].sort((a, b) => compareText(a.manifest.name, b.manifest.name));
  const newest = await findNewestEvents(all, parts.tables);
  const pending = Map.groupBy(openApprovals, ({ subject }) => getBrief(subject, parts.tables)?.general);
  return Array.fromAsync(all, async ({ manifest: { name, title, endpoint }, repositories, isManual, routes: own }) => {
    // The routes in force, because a local route may replace the schedule of the file.
    const { schedule } = routes.find((route) => route.name === `${name}.md`) ?? {};
    const eventId = newest.get(name);
    return {
      general: name,
      title,
      schedule: schedule && { cron: schedule.cron, timeZone: schedule.timeZone, next: findNextTime(schedule, now) },
      matches: own.flatMap(({ match }) => (match ? [{ ...match } as AutomationLine['matches'][number]] : [])),
      repositories,
      isManual,
      service: endpoint,
      last: eventId && (await loadRun(name, eventId, now - keepMs, parts)),
      pendingProposals: pending.get(name)?.length,
    };
  });
}

/** Starts by a schedule or by hand share a subject. Other runs are searched among the recent decisions. */
async function findNewestEvents(generals: readonly GeneralDefinition[], tables: Tables): Promise<Map<string, EventId>> {
  const newest = new Map<string, EventId>();
  const wanted = new Set<string>();
  for (const { manifest, isManual, routes } of generals) {
    const [id] = await loadDecidedEventIds(buildCronSubject(`${manifest.name}.md`), tables, 1);
    if (!isManual && !routes.some(({ schedule }) => schedule)) wanted.add(manifest.name);
    else if (id !== undefined) newest.set(manifest.name, id);
  }
  let read = 0;
  for await (const [, { eventId, slots, waiting }] of eachRow(tables, 'distributions')) {
    if (wanted.size === 0 || ++read > MAX_COUNTED_DISTRIBUTIONS) break;
    for (const name of [...slots, ...(waiting as SlotId[])].map(generalOfSlot))
      if (wanted.delete(name)) newest.set(name, eventId);
  }
  return newest;
}

/** @param cutoff wall-clock time before which events may have expired */
async function loadRun(general: string, eventId: EventId, cutoff: number, parts: EventHistoryParts) {
  const { tables } = parts;
  const history = await loadEventHistory(eventId, parts);
  if (history.event === undefined) return undefined;
  const run = { eventId, at: history.receivedAt ?? 0, subject: history.event.subject };
  const campaign = await loadCampaignView(history, parts, cutoff);
  if (campaign !== undefined) return { ...run, state: formatCampaignState(campaign), cost: campaign.cost, campaign };
  // Other generals may have worked on the same event.
  const tasks = history.tasks.filter((task) => task.general === general);
  const usages = tasks.flatMap(({ slot }) => getTaskUsage({ eventId, slot }, tables) ?? []);
  const states = tasks.map((task) => (isCancelled(eventId, task, tables) ? 'cancelled' : describeTaskState(task)));
  return {
    ...run,
    state: pickWorstState(states) ?? states[0] ?? (history.settled ? 'skipped' : 'waiting'),
    cost: sumCosts(usages.map((each) => toCost(each.promptTokens + each.completionTokens, each.costNanoUsd))),
    proposal: tasks[0]?.done?.result.proposal,
  } satisfies LastRun;
}
