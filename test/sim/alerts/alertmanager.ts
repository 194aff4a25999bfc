// When Alertmanager notifies a receiver: https://prometheus.io/docs/alerting/latest/configuration/#route
import { hash } from 'node:crypto';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import type { Labels, Webhook } from '../../support/alerting/transcript.ts';
import { wallAt } from '../whole/sim-runtime.ts';

/** Milliseconds since the start of the simulation. */
interface Span {
  readonly from: number;
  readonly until: number;
}

export interface Firing extends Span {
  readonly labels: Labels;
  readonly silence?: Span;
}

/** Grouped as the manual advises, with the times of kube-prometheus. */
export const ROUTE = {
  groupBy: ['cluster', 'namespace', 'alertname'],
  groupWaitMs: 30_000,
  groupIntervalMs: 5 * MINUTE_MS,
  repeatIntervalMs: 12 * HOUR_MS,
  sendsResolved: true,
};
type Route = Readonly<typeof ROUTE>;

/** Returns all notifications until `end`, oldest first. */
export function listWebhooks(firings: readonly Firing[], route: Route, end: number): Webhook[] {
  const sorted = firings.toSorted((a, b) => a.from - b.from);
  const groups = Map.groupBy(sorted, ({ labels }) => route.groupBy.map((name) => labels[name]).join());
  return [...groups.values()].flatMap((group) => [...notify(group, route, end)]).sort((a, b) => a.at - b.at);
}

function* notify(group: readonly Firing[], route: Route, end: number): Generator<Webhook> {
  let last = { at: 0, firing: new Set<string>(), resolved: new Set<string>() };
  for (const { at, held } of flush(group, route, end)) {
    const audible = held.filter(({ silence }) => !(silence && silence.from <= at && at < silence.until));
    if (audible.length === 0) continue;
    const active = audible.filter(({ until }) => until > at);
    const firing = new Set(active.map(keyOf));
    const resolved = new Set(audible.map(keyOf)).difference(firing);
    const hasNews = !firing.isSubsetOf(last.firing) || (route.sendsResolved && !resolved.isSubsetOf(last.resolved));
    const isDue = firing.size === 0 ? last.firing.size > 0 : hasNews || at - last.at > route.repeatIntervalMs;
    if (!isDue) continue;
    last = { at, firing, resolved };
    const sent = route.sendsResolved ? audible : active;
    if (sent.length > 0) yield { at: wallAt(at), body: buildBody(sent, at, route) };
  }
}

/** A group drops its ended alerts after each flush. Once it is empty, the next alert waits for `group_wait` again. */
function* flush(group: readonly Firing[], route: Route, end: number) {
  const held = new Map<string, Firing>();
  let coming = group;
  const next = (at: number) =>
    held.size > 0 ? at + route.groupIntervalMs : (coming[0]?.from ?? end) + route.groupWaitMs;
  for (let at = next(0); at < end; at = next(at)) {
    for (const each of coming) if (each.from <= at) held.set(keyOf(each), each);
    coming = coming.filter(({ from }) => from > at);
    yield { at, held: [...held.values()] };
    for (const [key, { until }] of held) if (until <= at) held.delete(key);
  }
}

const keyOf = ({ labels }: Firing) => JSON.stringify(labels);
const timeOf = (ms: number) => new Date(wallAt(ms)).toISOString();

function buildBody(sent: readonly Firing[], at: number, { groupBy }: Route) {
  const alerts = sent.map((each) => ({
    status: each.until > at ? ('firing' as const) : ('resolved' as const),
    labels: each.labels,
    // Real reminders have newer measurements too.
    annotations: { summary: `The value is ${at % 997}.` },
    startsAt: timeOf(each.from),
    endsAt: each.until > at ? '0001-01-01T00:00:00Z' : timeOf(each.until),
    generatorURL: 'http://prometheus.test/graph',
    fingerprint: hash('sha256', keyOf(each)).slice(0, 16),
  }));
  const common = Object.entries(sent[0]?.labels ?? {}).filter(([name, value]) =>
    sent.every(({ labels }) => labels[name] === value),
  );
  const grouping = common.filter(([name]) => groupBy.includes(name)).sort();
  return {
    version: '4',
    receiver: 'mesh',
    status: alerts.some(({ status }) => status === 'firing') ? 'firing' : 'resolved',
    alerts,
    groupKey: `{}:{${grouping.map(([name, value]) => `${name}="${value}"`).join(', ')}}`,
    groupLabels: Object.fromEntries(grouping),
    commonLabels: Object.fromEntries(common),
    commonAnnotations: alerts[0]?.annotations,
    externalURL: 'http://alertmanager.test:9093',
    truncatedAlerts: 0,
  };
}
