import * as z from 'zod';
import { readNumber, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { compareText } from '#protocols/ids.ts';
import { formatTime, joinParts } from '../context/tools/node-tool.ts';
import { NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';
import { listAll } from './list-all.ts';
import { formatSome } from './render.ts';
import { isPodHealthy } from './summaries/workloads.ts';

export const KUBE_EVENTS = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Lists Kubernetes events, warnings first. Kubernetes keeps them for about an hour.',
  arguments: z.strictObject({
    namespace: NamespaceSchema.optional().describe('Default: all.'),
    name: NameSchema.optional().describe('Only objects whose name begins with this, like a workload and its Pods.'),
  }),
  run: async ({ namespace, name = '' }, { cluster, signal, now }) => {
    // Warnings are read on their own, so that a flood of other events cannot hide them.
    const [pods, ...lists] = await Promise.all([
      listAll({ resource: 'pods', namespace }, cluster, signal),
      ...['type=Warning', 'type!=Warning'].map((fieldSelector) =>
        cluster.list({ resource: 'events', namespace, fieldSelector }, signal),
      ),
    ]);
    const events = lists.flatMap(({ items }) => items).filter((event) => readAbout(event).startsWith(name));
    const { past = [], current = [] } = Object.groupBy(events, createClassifier(pods, now()));
    const problems = [...new Set(lists.filter(({ cut }) => cut).map(({ problem }) => problem))];
    const pastLines = formatEvents(past);
    const isFolded = name === '' && pastLines.length > MAX_PAST_LINES;
    const { Warning: warnings = [], other = [] } = Object.groupBy(current, ({ type }) =>
      type === 'Warning' ? type : 'other',
    );
    return {
      lines: [
        ...formatEvents(warnings),
        ...(isFolded ? foldByReason(past) : pastLines.map((line) => `(Pod is healthy or gone) ${line}`)),
        ...formatEvents(other),
      ],
      notes: [
        `The current time is ${formatTime(now())}.`,
        isFolded && 'Events of Pods that are healthy or gone are folded. Pass a name to see them.',
        problems.length > 0 &&
          `Not all events were read (${problems.join('; ')}). ${namespace ? 'kube_describe reads those of one object' : 'Specify a namespace'}.`,
      ].filter((note) => note !== false),
    };
  },
});

const MAX_PAST_LINES = 10;

function readAbout(event: JsonObject): string {
  return readText(event, 'involvedObject.name');
}

/** An event is past if its Pod is gone, or is healthy and has had no warning since it became ready. */
function createClassifier(
  pods: readonly JsonObject[] | undefined,
  now: number,
): (event: JsonObject) => 'past' | 'current' {
  const identify = (object: JsonObject, path: string) =>
    `${readText(object, `${path}.namespace`)}/${readText(object, `${path}.name`)}`;
  const byName = new Map(pods?.map((pod) => [identify(pod, 'metadata'), pod]));
  return (event) => {
    if (pods === undefined || readText(event, 'involvedObject.kind') !== 'Pod') return 'current';
    const pod = byName.get(identify(event, 'involvedObject'));
    if (pod === undefined) return 'past';
    const ready = readObjects(pod, 'status.conditions').find(({ type }) => type === 'Ready');
    const isNewer = Date.parse(readTime(event)) > Date.parse(readText(ready, 'lastTransitionTime'));
    return isPodHealthy(pod, now) && !(isNewer && event.type === 'Warning') ? 'past' : 'current';
  };
}

/** Returns one line for each reason of a warning, and one for all other events. */
function foldByReason(events: readonly JsonObject[]): string[] {
  const groups = Map.groupBy(sortEvents(events), ({ type, reason }) => type === 'Warning' && reason);
  return [...groups].map(([reason, group]) => {
    const names = [...new Set(group.map(readAbout))];
    const what = reason === false ? 'Normal events' : `Warnings ${reason}`;
    return `${what} of ${plural(names.length, 'healthy or gone Pod')} (${formatSome(names, 3)}), the latest: ${formatEvent(group[0] ?? {})}`;
  });
}

/** The steps of every start of a Pod. */
const ROUTINE_REASONS = ['Scheduled', 'Pulled', 'Created', 'Started'];
/** What differs between repetitions: the generated end of a name, and the mark of events that Kubernetes combined. */
const VARYING = /-[b-df-hj-np-tv-xz24-9]{5}(?![\w-])|^\(combined from similar events\): /g;

/** Returns one line for each group of similar events about an object, warnings first, then the newest. */
export function formatEvents(events: readonly JsonObject[]): string[] {
  return [...Map.groupBy(sortEvents(events), toGroupKey).values()].map(formatGroup);
}

function sortEvents(events: readonly JsonObject[]): JsonObject[] {
  const rank = (event: JsonObject) => Number(event.type === 'Warning');
  return events.toSorted((a, b) => rank(b) - rank(a) || compareText(readTime(b), readTime(a)));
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
