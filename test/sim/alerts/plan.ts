import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { shuffled } from '../../fakes/manual-runtime.ts';
import { type Labels, workloadName } from '../../support/alerting/transcript.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { type Firing, listWebhooks, ROUTE } from './alertmanager.ts';
import { NODES } from './mesh.ts';
import type { Plan } from './run.ts';

/** More than twice the retention. */
const DAYS = 16;
const GROUPINGS = [ROUTE.groupBy, ['namespace'], []];

interface Draw extends Chance {
  minutes(least: number, most: number): number;
  /** Of a new workload. Names and namespaces are few, so that unrelated alerts share groups. */
  labels(fixed?: Readonly<Record<string, string>>): Labels;
}

const CRITICAL = { severity: 'critical' };
const lasting = (labels: Labels, from: number, ms: number): Firing => ({ labels, from, until: from + ms });
const times = <T>(length: number, make: (i: number) => T) => Array.from({ length }, (_, i) => make(i));

const EPISODES: Readonly<Record<string, (at: number, draw: Draw) => Firing[]>> = {
  'is fixed during a silence, and another workload follows': (at, { labels, minutes }) => {
    const first = labels(CRITICAL);
    return [
      { ...lasting(first, at, HOUR_MS), silence: { from: at + minutes(6, 20), until: at + 2 * HOUR_MS } },
      lasting({ ...first, service: labels().service }, at + minutes(90, 3_000), minutes(10, 60)),
    ];
  },
  'outlasts its silence': (at, { labels, minutes }) => [
    { ...lasting(labels(), at, DAY_MS), silence: { from: at + minutes(6, 20), until: at + minutes(30, 1_000) } },
  ],
  flaps: (at, { labels, minutes, whole }) => {
    const [same, period] = [labels(), minutes(4, 25)];
    return times(whole(3, 5), (i) => lasting(same, at + i * period, period / 2));
  },
  'returns hours later': (at, { labels, minutes }) => {
    const same = labels(CRITICAL);
    return [at, at + minutes(120, 900)].map((from) => lasting(same, from, minutes(10, 40)));
  },
  escalates: (at, { labels, minutes, pick }) => {
    const [warning, ms] = [labels({ severity: 'warning' }), minutes(1, 90)];
    return [lasting(warning, at, ms + pick([0, HOUR_MS])), lasting({ ...warning, ...CRITICAL }, at + ms, HOUR_MS)];
  },
  'spreads to further Pods': (at, { labels, minutes }) => {
    const [same, gap] = [labels(CRITICAL), minutes(1, 10)];
    return times(3, (i) => ({
      labels: { ...same, pod: `${same.service}-${i}` },
      from: at + i * gap,
      until: at + HOUR_MS,
    }));
  },
  'shares only its rule': (at, { labels }) =>
    times(3, (i) => lasting(labels({ ...CRITICAL, alertname: 'HighErrorRate' }), at + i * MINUTE_MS, HOUR_MS)),
  storms: (at, { labels, minutes, whole }) => {
    const spread = whole(0, 6);
    return times(whole(15, 45), () =>
      lasting(
        labels({ alertname: 'DatabaseDown', namespace: `team-${whole(1, 15)}` }),
        at + minutes(0, spread),
        HOUR_MS,
      ),
    );
  },
};

/** Any six seeds in a row have each grouping with and without `send_resolved`. */
export function drawPlan(seed: number): Plan {
  const draw = createDraw(chanceOf(seed).fork('alerts'));
  const { labels, minutes, pick, whole } = draw;
  const standing = [
    lasting(labels({ severity: 'warning', namespace: 'shop' }), minutes(1, 60), Infinity),
    lasting(labels(CRITICAL), minutes(1, 600), whole(9, 15) * DAY_MS),
  ];
  // Few busy hours, so that episodes overlap. Between them, a group may be unchanged for longer than the retention.
  const hours = [whole(1, 48), whole(1, 288), whole(240, 312)] as const;
  const episodes = Object.values(EPISODES).map((create) => create(pick(hours) * HOUR_MS + minutes(0, 40), draw));
  const route = {
    ...ROUTE,
    groupBy: GROUPINGS[seed % GROUPINGS.length] ?? [],
    groupIntervalMs: pick([1, 5]) * MINUTE_MS,
    repeatIntervalMs: pick([4, 12]) * HOUR_MS,
    sendsResolved: seed % 2 === 1,
  };
  const webhooks = listWebhooks([...standing, ...episodes.flat()], route, DAYS * DAY_MS);
  const kills = shuffled(NODES, draw.random).map(({ name }, i) => {
    const from = wallAt((hours[i] ?? 0) * HOUR_MS + minutes(0, 40));
    const at = webhooks.find((each) => each.at >= from)?.at ?? from;
    return { name, at: at + pick([-2_000, whole(0, 100), whole(0, 8_000)]), downMs: pick([3_000, 90_000]) };
  });
  return { seed, webhooks, kills };
}

function createDraw(chance: Chance): Draw {
  let workloads = 0;
  return {
    ...chance,
    minutes: (least, most) => chance.whole(least * 60, most * 60) * 1_000,
    labels: (fixed) => ({
      cluster: 'eu',
      alertname: chance.pick(['KubePodCrashLooping', 'VolumeFillingUp', 'HighErrorRate']),
      namespace: chance.pick(['shop', 'shop', 'billing', 'search']),
      service: workloadName(++workloads),
      severity: chance.pick(['critical', 'critical', 'warning']),
      ...fixed,
    }),
  };
}
