import * as z from 'zod';
import type { JsonObject } from '../../../../../lib/json.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { compareText } from '../../../../../protocols/ids.ts';
import { type ClusterReader, IS_NAMESPACED } from '../../../../ports/node-tools.ts';
import { readText } from '../fields.ts';
import { defineNodeTool, formatTime, joinParts, NOT_SERVED } from '../node-tool.ts';
import { defineKindSchema, NameSchema, NamespaceSchema } from './arguments.ts';
import { formatEvents } from './events.ts';
import { renderField } from './render.ts';
import { type ListedResource, SUMMARIES } from './summaries.ts';
import { WITHHELD, withholdValues } from './withhold.ts';

const KindSchema = defineKindSchema(Object.keys(SUMMARIES) as [ListedResource, ...ListedResource[]]);

export const KUBE_LIST = defineNodeTool({
  label: 'KUBERNETES',
  description: 'Lists objects of the Kubernetes cluster that you run in with their state, unhealthy ones first.',
  arguments: z.strictObject({
    kind: KindSchema,
    namespace: NamespaceSchema.optional().describe('Default: all.'),
    selector: z.string().max(300).optional().describe('Label selector, like app=shop.'),
  }),
  run: async ({ kind, namespace, selector }, { cluster, signal, now }) => {
    if (cluster === undefined) return NOT_SERVED;
    const { items, cut } = await cluster.list({ resource: kind, namespace, labelSelector: selector }, signal);
    const rows = items.map((item) => ({
      name: joinParts([readText(item, 'metadata.namespace'), readText(item, 'metadata.name')], '/'),
      created: readText(item, 'metadata.creationTimestamp'),
      ...SUMMARIES[kind](item),
    }));
    const rank = ({ isUnhealthy }: (typeof rows)[number]) => Number(isUnhealthy === true);
    rows.sort((a, b) => rank(b) - rank(a) || compareText(b.created, a.created));
    return {
      lines: rows.map(({ name, created, text }) => `${name} (created ${created}) ${text}`),
      notes: [
        `The current time is ${formatTime(now())}.`,
        ...(cut
          ? [`Only ${items.length} objects were read, and others may be unhealthy. Specify a namespace or a selector.`]
          : []),
      ],
    };
  },
});

const MAX_DESCRIBED_EVENTS = 6;

export const KUBE_DESCRIBE = defineNodeTool({
  label: 'KUBERNETES',
  description: 'Shows one Kubernetes object: its state, events and specification, with probes, limits and references.',
  arguments: z.strictObject({ kind: KindSchema, namespace: NamespaceSchema.optional(), name: NameSchema }),
  run: async ({ kind, namespace, name }, { cluster, signal }) => {
    if (cluster === undefined) return NOT_SERVED;
    if (IS_NAMESPACED[kind] && namespace === undefined) return { refusal: 'This kind requires a namespace.' };
    const object = await cluster.get({ resource: kind, namespace, name }, signal);
    const { apiVersion: _version, kind: _kind, metadata, status, ...spec } = withholdValues(object);
    const events = await loadEvents(object, cluster, signal);
    const lines = [
      SUMMARIES[kind](object).text,
      ...events.slice(0, MAX_DESCRIBED_EVENTS).map((line) => `event ${line}`),
      ...Object.entries({ ...spec, status, metadata }).flatMap(([field, value]) => renderField(field, value)),
    ];
    const more = events.length - MAX_DESCRIBED_EVENTS;
    const notes = [
      lines.some((line) => line.includes(WITHHELD)) && `${WITHHELD} replaces a value that may be secret.`,
      more > 0 && `It has ${more} more events.`,
    ];
    return { lines, notes: notes.filter((note) => note !== false) };
  },
});

/** The object is worth showing even if its events cannot be read. */
async function loadEvents(object: JsonObject, cluster: ClusterReader, signal: AbortSignal): Promise<string[]> {
  const namespace = readText(object, 'metadata.namespace') || undefined;
  const fieldSelector = `involvedObject.kind=${object.kind},involvedObject.name=${readText(object, 'metadata.name')}`;
  try {
    return formatEvents((await cluster.list({ resource: 'events', namespace, fieldSelector }, signal)).items);
  } catch (error) {
    if (!hasCode(error, 'tool-failed')) throw error;
    return [`cannot be read: ${error.message}`];
  }
}
