import * as z from 'zod';
import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import { hasCode } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { type ClusterKind, type ClusterReader, formatKind } from '#roles/ports/node-tools.ts';
import { formatTime, joinParts, MAX_NODE_RESULT_CHARS } from '../context/tools/node-tool.ts';
import { formatAddress, listAddresses } from './addresses.ts';
import { NameSchema, NamespaceSchema, ObjectNameSchema } from './arguments.ts';
import { formatEvents } from './events.ts';
import { KindSchema, resolveKind } from './kinds.ts';
import { defineKubeTool } from './kube-tool.ts';
import { listAll } from './list-all.ts';
import { formatManagers } from './managers.ts';
import { findPodSpec } from './pod-spec.ts';
import { renderFields, renderNamedField } from './render-object.ts';
import { loadSummarizer, SUMMARIES } from './summaries.ts';
import { formatPodUsage, formatReserved, formatTotalUsage, listNearLimits, loadUsage, type Usage } from './usage.ts';
import { createValuePolicy, WITHHELD_NOTE, withholdUnknownKind, withholdValues } from './withhold.ts';

export const KUBE_LIST = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Lists objects of the Kubernetes cluster that you run in with their state, unhealthy ones first.',
  arguments: z.strictObject({
    kind: KindSchema,
    namespace: NamespaceSchema.optional().describe('Default: all.'),
    selector: z.string().max(300).optional().describe('Label selector, like app=shop.'),
    node: NameSchema.optional().describe('Only Pods on this node.'),
  }),
  run: async ({ kind: given, namespace, selector, node }, { cluster, signal, now }) => {
    const resolved = await resolveKind(given, cluster, signal);
    if ('refusal' in resolved) return resolved;
    const { kind, note } = resolved;
    if (node !== undefined && formatKind(kind) !== 'pods') return { refusal: 'A node requires the kind pods.' };
    const fieldSelector = node && `spec.nodeName=${node}`;
    const [{ items, cut, problem }, { summarize, notes }, usage] = await Promise.all([
      cluster.list({ resource: kind, namespace, labelSelector: selector, fieldSelector }, signal),
      loadSummarizer(kind, namespace, cluster, signal),
      loadUsageOfKind(kind, namespace, cluster, signal),
    ]);
    const rows = items.map((item) => {
      const [{ text, isUnhealthy }, nearLimits] = [summarize(item, now()), listNearLimits(item, usage)];
      return {
        name: joinParts([readText(item, 'metadata.namespace'), readText(item, 'metadata.name')], '/'),
        created: readText(item, 'metadata.creationTimestamp'),
        text: joinParts([text, joinParts(nearLimits) || formatTotalUsage(item, usage)]),
        rank: isUnhealthy ? 2 : Number(nearLimits.length > 0),
      };
    });
    rows.sort((a, b) => b.rank - a.rank || compareText(b.created, a.created));
    return {
      lines: rows.map(({ name, created, text }) => `${name} (created ${created}) ${text}`),
      notes: [
        `The current time is ${formatTime(now())}.`,
        note,
        ...notes,
        usage.unread,
        cut &&
          `Only ${items.length} objects were read (${problem}), and others may be unhealthy. Specify ${namespace ? '' : 'a namespace or '}a selector.`,
      ].filter((each) => typeof each === 'string'),
    };
  },
});

const MAX_DESCRIBED_EVENTS = 6;
const MAX_DESCRIBED_ADDRESSES = 10;

export const KUBE_DESCRIBE = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Shows one Kubernetes object: its state, events and specification, with probes, limits and references.',
  arguments: z.strictObject({
    kind: KindSchema,
    namespace: NamespaceSchema.optional(),
    name: ObjectNameSchema,
    field: z.string().min(1).max(300).optional().describe('Only this field or key, unshortened.'),
    line: z.number().int().min(1).max(1_000_000).optional().describe('First line to show.'),
  }),
  run: async ({ kind: given, namespace, name, field, line = 1 }, { cluster, signal, redact, now }) => {
    const resolved = await resolveKind(given, cluster, signal);
    if ('refusal' in resolved) return resolved;
    const { kind, note } = resolved;
    if (kind.isNamespaced && namespace === undefined) return { refusal: 'This kind requires a namespace.' };
    const object = await cluster.get({ resource: kind, namespace, name }, signal);
    const isKnown = SUMMARIES.has(formatKind(kind));
    const policy = createValuePolicy(cluster.showValues, kind, readText(object, 'metadata.namespace'));
    const withhold = isKnown ? withholdValues : withholdUnknownKind;
    const { apiVersion: _version, kind: _kind, metadata, status, ...spec } = withhold(object, policy);
    const fields = { ...spec, status, metadata };
    const toReport = (all: readonly string[], notes: readonly (string | false | undefined)[]) => ({
      lines: all.slice(line - 1),
      notes: [
        note,
        ...notes,
        line > 1 && `This starts at line ${line} of ${all.length}.`,
        all.some((each) => each.includes(WITHHELD)) && WITHHELD_NOTE,
      ].filter((each) => typeof each === 'string'),
    });
    if (field !== undefined) return toReport(renderNamedField(fields, field, redact), []);
    const [events, { summarize, notes }, usage, reserved, addresses] = await Promise.all([
      loadEvents(object, cluster, signal),
      loadSummarizer(kind, namespace, cluster, signal),
      loadUsageOfKind(kind, namespace, cluster, signal),
      formatKind(kind) === 'nodes' ? describeReserved(object, cluster, signal) : '',
      isKnown ? describeAddresses(object, cluster, signal) : [],
    ]);
    const head = [
      summarize(object, now()).text,
      ...(kind.isNamespaced ? formatPodUsage(object, usage) : [formatTotalUsage(object, usage), reserved]),
      formatManagers(object),
      ...events.slice(0, MAX_DESCRIBED_EVENTS).map((each) => `event ${each}`),
      ...addresses,
    ].filter(Boolean);
    const room = MAX_NODE_RESULT_CHARS - sumBy(head, (each) => each.length + 1);
    const more = events.length - MAX_DESCRIBED_EVENTS;
    return toReport(
      [...head, ...renderFields(fields, room, redact)],
      [
        ...notes,
        usage.unread,
        hasServiceLinks(object) && SERVICE_LINKS_NOTE,
        more > 0 && `It has ${more} more events.`,
      ],
    );
  },
});

async function loadUsageOfKind(
  kind: ClusterKind,
  namespace: string | undefined,
  cluster: ClusterReader,
  signal: AbortSignal,
): Promise<Usage> {
  const name = formatKind(kind);
  if (name !== 'pods' && name !== 'nodes') return { items: [] };
  return await loadUsage(namespace, cluster, signal, name === 'pods' ? 'podmetrics' : 'nodemetrics');
}

async function describeReserved(node: JsonObject, cluster: ClusterReader, signal: AbortSignal): Promise<string> {
  const fieldSelector = `spec.nodeName=${readText(node, 'metadata.name')},status.phase!=Succeeded,status.phase!=Failed`;
  const pods = await listAll({ resource: 'pods', fieldSelector }, cluster, signal);
  return pods ? formatReserved(node, pods) : '';
}

/** Returns the addresses in the variables of a Pod or its template, the wrong ones first. */
async function describeAddresses(object: JsonObject, cluster: ClusterReader, signal: AbortSignal): Promise<string[]> {
  const [spec, namespace] = [findPodSpec(object), readText(object, 'metadata.namespace')];
  if (spec === undefined) return [];
  const mayNameOthers = JSON.stringify(spec).includes('.svc');
  const services =
    (mayNameOthers ? await listAll({ resource: 'services' }, cluster, signal) : undefined) ??
    (await listAll({ resource: 'services', namespace }, cluster, signal));
  const lines = (services ? listAddresses(spec, namespace, services) : [])
    .sort((a, b) => Number(b.problem !== undefined) - Number(a.problem !== undefined))
    .map((address) => formatAddress(address));
  const more = lines.length - MAX_DESCRIBED_ADDRESSES;
  return more > 0 ? [...lines.slice(0, MAX_DESCRIBED_ADDRESSES), `and ${more} more addresses`] : lines;
}

const SERVICE_LINKS_NOTE =
  'enableServiceLinks is on: containers also get variables like NAME_PORT=tcp://IP:PORT for each Service that was in the namespace when they started, unless they set them.';

function hasServiceLinks(object: JsonObject): boolean {
  const spec = findPodSpec(object);
  return spec !== undefined && spec.enableServiceLinks !== false;
}

/** The object is worth showing even if its events cannot be read. */
async function loadEvents(object: JsonObject, cluster: ClusterReader, signal: AbortSignal): Promise<string[]> {
  const namespace = readText(object, 'metadata.namespace') || undefined;
  const fieldSelector = `involvedObject.kind=${object.kind},involvedObject.name=${readText(object, 'metadata.name')}`;
  try {
    const { items, cut, problem } = await cluster.list({ resource: 'events', namespace, fieldSelector }, signal);
    return [...(cut ? [`list is incomplete: ${problem}`] : []), ...formatEvents(items)];
  } catch (error) {
    if (!hasCode(error, 'tool-failed')) throw error;
    return [`cannot be read: ${error.message}`];
  }
}
