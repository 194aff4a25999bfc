import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { compareText } from '#protocols/ids.ts';
import { readNumber, readText } from '../fields.ts';
import { formatTime, joinParts } from '../node-tool.ts';
import { NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';

export const KUBE_EVENTS = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Lists Kubernetes events, warnings first. Kubernetes keeps them for about an hour.',
  arguments: z.strictObject({
    namespace: NamespaceSchema.optional().describe('Default: all.'),
    name: NameSchema.optional().describe('Only objects whose name begins with this, like a workload and its Pods.'),
  }),
  run: async ({ namespace, name = '' }, { cluster, signal, now }) => {
    // Warnings are read on their own, so that a flood of other events cannot hide them.
    const lists = await Promise.all(
      ['type=Warning', 'type!=Warning'].map((fieldSelector) =>
        cluster.list({ resource: 'events', namespace, fieldSelector }, signal),
      ),
    );
    const events = lists.flatMap(({ items }) => items);
    const cut = lists.some((list) => list.cut) ? ['Not all events were read. Specify a namespace.'] : [];
    return {
      lines: formatEvents(events.filter((event) => readText(event, 'involvedObject.name').startsWith(name))),
      notes: [`The current time is ${formatTime(now())}.`, ...cut],
    };
  },
});

/** The steps of every start of a Pod. */
const ROUTINE_REASONS = ['Scheduled', 'Pulled', 'Created', 'Started'];
/** What differs between repetitions: the generated end of a name, and the mark of events that Kubernetes combined. */
const VARYING = /-[b-df-hj-np-tv-xz24-9]{5}(?![\w-])|^\(combined from similar events\): /g;

/** Returns one line for each group of similar events about an object, warnings first, then the newest. */
export function formatEvents(events: readonly JsonObject[]): string[] {
  const rank = (event: JsonObject) => Number(event.type === 'Warning');
  const sorted = events.toSorted((a, b) => rank(b) - rank(a) || compareText(readTime(b), readTime(a)));
  return [...Map.groupBy(sorted, toGroupKey).values()].map(formatGroup);
}

function isRoutine(event: JsonObject): boolean {
  const isAboutPod = readText(event, 'involvedObject.kind') === 'Pod';
  return isAboutPod && event.type === 'Normal' && ROUTINE_REASONS.includes(readText(event, 'reason'));
}

function toGroupKey(event: JsonObject): string {
  const about = ['kind', 'namespace', 'name'].map((field) => readText(event, `involvedObject.${field}`));
  const what = isRoutine(event) ? [] : [event.type, event.reason, readText(event, 'message').replace(VARYING, '')];
  return JSON.stringify([about, what]);
}

/** @param group the newest first */
function formatGroup(group: readonly JsonObject[]): string {
  const [newest = {}] = group;
  if (group.length === 1) return formatEvent(newest);
  const counts = group.map((event) => Math.max(1, readCount(event)));
  const folded = { ...newest, series: undefined, lastTimestamp: readTime(newest) };
  const since = `since ${readTime(group.at(-1) ?? newest)}`;
  if (isRoutine(newest)) {
    const reason = ROUTINE_REASONS.filter((each) => group.some((event) => event.reason === each)).join('/');
    return formatEvent({ ...folded, reason, count: Math.max(...counts), message: `routine steps ${since}` });
  }
  const count = counts.reduce((sum, each) => sum + each);
  return `${formatEvent({ ...folded, count })} (and similar ones ${since})`;
}

function readCount(event: JsonObject): number {
  return Math.max(readNumber(event, 'count'), readNumber(event, 'series.count'));
}

export function formatEvent(event: JsonObject): string {
  const count = readCount(event);
  const name = joinParts([readText(event, 'involvedObject.namespace'), readText(event, 'involvedObject.name')], '/');
  const about = `${readText(event, 'involvedObject.kind')} ${name}`;
  const head = [readTime(event), readText(event, 'type'), readText(event, 'reason'), count > 1 && `×${count}`, about];
  return `${joinParts(head, ' ')} - ${readText(event, 'message')}`;
}

/** Old and new writers of events use different fields. */
export function readTime(event: JsonObject): string {
  const paths = ['series.lastObservedTime', 'lastTimestamp', 'eventTime', 'metadata.creationTimestamp'];
  const time = paths.map((path) => readText(event, path)).find(Boolean) ?? '';
  return time.replace(/\.\d+/, '');
}
