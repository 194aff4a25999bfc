import type { EventId } from '../../../protocols/ids.ts';
import { lentEventId, parseRequestingOrg } from '../../../protocols/orgs/lent-work.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import type { EventHistory, Task } from '../../../roles/replica/tables/event-history.ts';
import { hasSameLogs } from '../whole/checks.ts';
import type { OrgHost, OrgWorld } from './org-world.ts';
import { type Happening, isCalm, type OrgPlan, termsEver } from './plan.ts';
import { acceptanceOf, ORGS, partnerOf, sharedParts } from './terms.ts';
import { eventIdOfHappening } from './watcher.ts';

/** Whether both orgs have the same logs everywhere and nothing is open. */
export function areConverged(world: OrgWorld): boolean {
  return ORGS.every((org) => problemIn(world.hostsOf(org)) === undefined);
}

function problemIn(hosts: readonly OrgHost[]): string | undefined {
  for (const { spec, node, disk } of hosts) {
    if (node === undefined) return `${spec.name} does not run`;
    if (disk.wasAhead || !disk.isProjected) return `the tables of ${spec.name} do not match its logs`;
    const [[open] = []] = disk.rows('open');
    if (open !== undefined) return `${open} is open at ${spec.name}`;
    if (disk.size('inbox') > 0) return `${spec.name} has tasks in its inbox`;
  }
  return hosts.every((host) => hasSameLogs(host, hosts[0])) ? undefined : 'the logs differ';
}

/** Reports what is wrong once both orgs had time to settle. */
export async function judgeEnd(plan: OrgPlan, world: OrgWorld): Promise<void> {
  const { watcher } = world;
  for (const org of ORGS) {
    const problem = problemIn(world.hostsOf(org));
    if (problem !== undefined) watcher.blame('notConverged', `${org}: ${problem}`, /\S+:\S+/.exec(problem)?.[0]);
    const replica = world.hostsOf(org)[0]?.node?.replica;
    if (replica === undefined) continue;
    const storyOf = (id: EventId) => loadEventHistory(id, { journal: replica, tables: replica.tables });
    for (const [id, from] of watcher.acked) if (from === org) await judgeAcked(id, await storyOf(id), plan, world);
    for (const [id] of await replica.tables.range('ids', { prefix: 'org-' })) {
      const asker = parseRequestingOrg(id);
      if (asker !== undefined) judgeLent(await storyOf(id as EventId), plan, world);
    }
  }
}

async function judgeAcked(id: EventId, story: EventHistory, plan: OrgPlan, world: OrgWorld): Promise<void> {
  const { watcher } = world;
  if (story.event === undefined) return watcher.blame('lostOrRepeated', 'answered with 2xx, and lost', id);
  const happening = plan.deliveries.find((each) => eventIdOfHappening(each) === id);
  if (happening === undefined) return;
  for (const task of story.tasks) {
    if (task.state === 'dead') judgeRefusal(id, task, happening, plan, world);
    else if (task.state === 'done') await judgeResult(id, task, happening, world);
    else if (task.state !== 'superseded') watcher.blame('notConverged', `${task.slot} is ${task.state}`, id);
  }
}

/** A task may end without a result only for a reason that existed. */
function judgeRefusal(id: EventId, task: Task, happening: Happening, plan: OrgPlan, { watcher }: OrgWorld): void {
  const { org, kind } = happening;
  const partner = partnerOf(org);
  const failed = task.attempts.findLast((attempt) => attempt.failed !== undefined)?.failed?.code;
  // A node that was restored from a backup may hand back an attempt that had failed.
  const code = failed ?? /\borg-[a-z]+\b/.exec(task.dead?.reason ?? '')?.[0] ?? '';
  const isEverUnshared = termsEver(plan, org).some((terms) => sharedParts(terms, happening) === undefined);
  const rules = termsEver(plan, partner).map((terms) => acceptanceOf(terms, org, kind));
  const hasFalseResults = plan.faults.some(({ type }) => type === 'false results');
  const reasons: Readonly<Record<string, boolean>> = {
    'org-unshared': isEverUnshared,
    'org-refused': rules.some((rule) => rule === undefined || rule.needsPerson),
    'org-denied': rules.some((rule) => rule?.needsPerson),
    'org-result-invalid': hasFalseResults,
  };
  if (reasons[code] !== true)
    watcher.blame('notConverged', `${task.slot} ended without a reason: ${code} ${task.dead?.reason}`, id);
}

/** A borrowed result must be the one that the other org's general gave for exactly this task. */
async function judgeResult(id: EventId, { slot, done }: Task, { org }: Happening, world: OrgWorld): Promise<void> {
  const { lentBy, answer } = done?.result ?? {};
  const isBorrowed = slot.includes(`-at-${partnerOf(org)}`);
  if (!isBorrowed && lentBy === undefined) return;
  const there = lentBy && lentEventId(org, lentBy.task);
  const isRight = there !== undefined && [`about ${there}`, `about ${there}.approved`].includes(answer?.summary ?? '');
  if (!isRight) world.watcher.blame('lostOrRepeated', `${slot} counts an answer ${answer?.summary}`, id);
}

/** In a calm world, every lent task is done exactly once. */
function judgeLent({ eventId, tasks }: EventHistory, plan: OrgPlan, { watcher }: OrgWorld): void {
  const times = watcher.worked.get(eventId) ?? 0;
  if (isCalm(plan) && times > 1) watcher.blame('lostOrRepeated', `done ${times} times`, eventId);
  if (tasks.length > 1) watcher.blame('lostOrRepeated', `${tasks.length} tasks instead of one`, eventId);
}
