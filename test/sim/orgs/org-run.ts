import { buildEventId } from '../../../protocols/ids.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { SimClock } from '../whole/clock.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { Trace } from '../whole/trace.ts';
import { doOrgFault } from './do-org-fault.ts';
import { endOfFault } from './faults.ts';
import { areConverged, judgeEnd } from './org-checks.ts';
import { OrgWorld } from './org-world.ts';
import { type Happening, isCalm, type OrgPlan } from './plan.ts';
import type { OrgPlant } from './plants.ts';
import { promptCrypto } from './prompt-crypto.ts';
import { ORG_COUNTS, type OrgCount, type OrgViolation, Watcher } from './watcher.ts';

export interface OrgOutcome {
  readonly plan: OrgPlan;
  readonly violations: readonly OrgViolation[];
  readonly counts: Readonly<Record<OrgCount, number>>;
  /** Number of acknowledged events. */
  readonly events: number;
  readonly trace: Trace;
  /** Simulated milliseconds. */
  readonly lasted: number;
}

const SETTLE_MS = 600_000;
const LOOK_EVERY_MS = 5_000;
/** Everything that was revoked is known everywhere by then, and nothing may change any more. */
const REST_MS = 100_000;
const KNOCK_MS = 15_000;

promptCrypto();

/** Runs two orgs until both have settled. The same plan gives the same run, byte for byte. */
export async function runOrgs(plan: OrgPlan, plant?: OrgPlant): Promise<OrgOutcome> {
  const clock = new SimClock();
  const trace = new Trace();
  const watcher = new Watcher({ clock, trace, isCalm: isCalm(plan) });
  const world = await OrgWorld.create(plan, plant, { clock, trace, watcher });
  for (const stage of plan.stages) {
    if (stage.at === 0) world.enact(stage);
    else clock.after(stage.at, () => world.enact(stage));
  }
  for (const delivery of plan.deliveries) clock.after(delivery.at, () => deliver(delivery, world));
  for (const fault of plan.faults) clock.after(fault.at, () => doOrgFault(fault, world));
  world.mend();
  const last = Math.max(plan.midnightAt, ...plan.deliveries.map(({ at }) => at), ...plan.faults.map(endOfFault));
  await clock.runUntil(last);
  world.mend();
  await settle(world);
  void world.knock();
  await clock.runUntil(clock.now + KNOCK_MS);
  await judgeEnd(plan, world);
  const { violations } = watcher;
  const counts = Object.fromEntries(
    ORG_COUNTS.map((name) => [name, violations.filter(({ count }) => count === name).length]),
  ) as Record<OrgCount, number>;
  return { plan, violations, counts, events: watcher.acked.size, trace, lasted: clock.now };
}

async function settle(world: OrgWorld): Promise<void> {
  const { clock } = world;
  const end = clock.now + SETTLE_MS;
  const restedAt = clock.now + REST_MS;
  while (clock.now < end && !(clock.now >= restedAt && areConverged(world))) {
    await clock.runUntil(clock.now + LOOK_EVERY_MS);
  }
}

/** Sends a webhook once. If no node answers, the event never was. */
function deliver(happening: Happening, world: OrgWorld): void {
  const { watcher, clock } = world;
  const { org, id } = happening;
  watcher.happenings.set(`${org}.${id}`, happening);
  const { node, life } = world.host(`${org}-1`);
  const event = eventOf(happening, wallAt(clock.now));
  const delivery = { status: 'event', event, mac: `mac-${org}-${id}`, act: `act-${org}-${id}` } as const;
  void node?.aggregator?.admit(delivery, 'github').then(({ status }) => {
    if (!life.isAlive) return;
    watcher.note('world', `${org}-1 answers ${status}`, event.id);
    if (status === 'accepted' || status === 'duplicate') watcher.acked.set(event.id, org);
  });
}

/** Each text of an event has a mark, so that it is recognised wherever it appears. */
function eventOf({ org, id, kind, isPrivate, number }: Happening, at: number) {
  const mark = (part: string) => `${org}.${part}.${id}`;
  const eventId = buildEventId('github', `${org}-${id}`);
  const fields = {
    id: eventId,
    correlationid: eventId,
    kind,
    org,
    repository: `${org}/app`,
    subject: `${org}/app#${number}`,
    time: new Date(at).toISOString(),
    actor: mark('people'),
  };
  const texts = { number, title: mark('title'), body: mark('text'), author: mark('people') };
  const shown = { url: `https://github.com/${org}/app/${mark('links')}`, labels: [mark('details')] };
  const event =
    kind === 'pr_created'
      ? pullRequestEvent({ ...texts, ...shown }, fields)
      : issueEvent({ ...texts, ...shown }, fields);
  return { ...event, data: { ...event.data, private: isPrivate } };
}
