import { MINUTE_MS } from '../../../protocols/time.ts';
import { type Chance, chanceOf } from './chance.ts';
import { ONE_OF_THEM, SERVICE, SERVICE_KIND } from './routes.ts';
import { type Delivery, endOf, type Fault, type Schedule, type ScheduleOptions, scheduleOf } from './schedule.ts';
import { stallScheduleOf } from './stalls.ts';

/** The repositories whose inputs fail, and whose budget is spent. */
const [NOISY, THRIFTY] = ['acme/noisy', 'acme/thrifty'];
const DEADLINE_MS = 5 * MINUTE_MS;
/** After a failure, a node has this long to count as healthy again before the next webhooks arrive. */
const RECOVERY_MS = 150_000;

/** Returns the world of a seed. Work fails in every third, and in every sixth the nodes and the network fail too. */
export function chooseSchedule(options: ScheduleOptions & { readonly stalls?: boolean | undefined }): Schedule {
  if (options.stalls) return stallScheduleOf(options);
  return options.seed % 3 === 0 ? failingWorkOf(options, options.seed % 6 === 0) : scheduleOf(options);
}

/** Returns a world with one kind of failure after the other. Webhooks arrive when each begins, and again after it. */
function failingWorkOf(options: ScheduleOptions, keepsFaults: boolean): Schedule {
  const { seed, mode, nodes, ...base } = scheduleOf(options);
  const chance = chanceOf(seed).fork('failing work');
  // A review has its own retries, which the simulation of reviews judges.
  const plain = base.deliveries.filter(({ pull, repeats }) => pull === undefined && repeats === undefined);
  const episodes = drawEpisodes(chance);
  const share = Math.ceil(plain.length / episodes.length / 2);
  const deliveries: Delivery[] = [];
  const faults: Fault[] = [];
  const addBurst = (at: number, change: Episode['change']) => {
    const burst = plain.slice(deliveries.length, deliveries.length + share);
    const [from, to] = [burst[0]?.at ?? 0, plain[deliveries.length + share]?.at ?? 0];
    for (const [i, each] of burst.entries()) {
      const kind = chance.percent(25) ? SERVICE_KIND : each.kind;
      deliveries.push({ ...each, kind, at: at + each.at - from, ...change?.(i) });
    }
    // A clock that is off by an hour ends a deadline of minutes at once.
    const kept = base.faults.filter((each) => keepsFaults && each.type !== 'clock' && each.at >= from && each.at < to);
    faults.push(...kept.map((each) => ({ ...each, at: at + each.at - from })));
    return deliveries.at(-1)?.at ?? at;
  };
  let at = 30_000;
  for (const { fault, change } of episodes) {
    const failures = fault?.(at) ?? [];
    faults.push(...failures);
    const endAt = Math.max(addBurst(at, change), ...failures.map(endOf));
    at = addBurst(endAt + RECOVERY_MS, undefined) + 30_000;
  }
  return {
    seed,
    mode,
    nodes: nodes.map((node) =>
      node.offers.includes(ONE_OF_THEM) ? { ...node, offers: [...node.offers, SERVICE] } : node,
    ),
    deliveries,
    faults: faults.sort((a, b) => a.at - b.at),
    failingWork: chance.percent(50) ? { deadlineMs: DEADLINE_MS } : {},
  };
}

interface Episode {
  readonly fault?: (at: number) => readonly Fault[];
  /** Changes a delivery of the first burst. */
  readonly change?: (i: number) => Partial<Delivery> | undefined;
}

function drawEpisodes(chance: Chance): Episode[] {
  const [cluster, service] = [chance.pick(['us', 'eu']), chance.pick(['model', 'endpoint'] as const)];
  const [isLimit, isKeyShared, badInputs] = [chance.percent(50), chance.percent(50), chance.whole(1, 5)];
  const badKind = chance.pick([SERVICE_KIND, SERVICE_KIND, 'issue_opened'] as const);
  const episodes: Episode[] = [
    { fault: (at) => [{ type: 'away', at, ms: chance.whole(3_000, 40_000), service: 'model', cluster, isLimit }] },
    { fault: (at) => [{ type: 'away', at, ms: DEADLINE_MS + 2 * MINUTE_MS, service }] },
    { fault: (at) => [{ type: 'key rejected', at, ms: 3 * MINUTE_MS, cluster: isKeyShared ? undefined : cluster }] },
    { fault: (at) => [{ type: 'uninvited', at, ms: 2 * MINUTE_MS }] },
    {
      fault: (at) => [{ type: 'budget', at, ms: 2 * MINUTE_MS, repository: THRIFTY }],
      change: (i) => (i < 8 ? { kind: 'issue_opened', subject: `${THRIFTY}#${1 + (i % 5)}` } : undefined),
    },
    {
      // One good event follows a bad one of its subject.
      change: (i) =>
        i <= badInputs
          ? { kind: badKind, subject: `${NOISY}#${1 + (i % badInputs)}`, isBad: i < badInputs }
          : undefined,
    },
  ];
  const drawn = episodes.map((episode) => ({ episode, lot: chance.random() }));
  return drawn.sort((a, b) => a.lot - b.lot).map(({ episode }) => episode);
}
