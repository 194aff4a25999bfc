import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { hasCode } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { type ClusterReader, formatKind } from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { readObject, readObjects, readText } from '../fields.ts';
import { formatTime, joinParts, maskText } from '../node-tool.ts';
import { NamespaceSchema } from './arguments.ts';
import { formatEvents } from './events.ts';
import { KindSchema, resolveKind } from './kinds.ts';
import { defineKubeTool } from './kube-tool.ts';
import { formatManagers } from './managers.ts';
import { renderField } from './render.ts';
import { loadSummarizer, SUMMARIES } from './summaries.ts';
import { createValuePolicy, WITHHELD_NOTE, withholdUnknownKind, withholdValues } from './withhold.ts';

export const KUBE_LIST = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Lists objects of the Kubernetes cluster that you run in with their state, unhealthy ones first.',
  arguments: z.strictObject({
    kind: KindSchema,
    namespace: NamespaceSchema.optional().describe('Default: all.'),
    selector: z.string().max(300).optional().describe('Label selector, like app=shop.'),
  }),
  run: async ({ kind: given, namespace, selector }, { cluster, signal, now }) => {
    const resolved = await resolveKind(given, cluster, signal);
    if ('refusal' in resolved) return resolved;
    const { kind, note } = resolved;
    const { items, cut } = await cluster.list({ resource: kind, namespace, labelSelector: selector }, signal);
    const { summarize, notes } = await loadSummarizer(kind, namespace, cluster, signal);
    const rows = items.map((item) => ({
      name: joinParts([readText(item, 'metadata.namespace'), readText(item, 'metadata.name')], '/'),
      created: readText(item, 'metadata.creationTimestamp'),
      ...summarize(item, now()),
    }));
    const rank = ({ isUnhealthy }: (typeof rows)[number]) => Number(isUnhealthy === true);
    rows.sort((a, b) => rank(b) - rank(a) || compareText(b.created, a.created));
    return {
      lines: rows.map(({ name, created, text }) => `${name} (created ${created}) ${text}`),
      notes: [
        `The current time is ${formatTime(now())}.`,
        note,
        ...notes,
        cut &&
          `Only ${items.length} objects were read, and others may be unhealthy. Specify a namespace or a selector.`,
      ].filter((each) => typeof each === 'string'),
    };
  },
});

/** Names of roles may have colons and capitals. */
const ObjectNameSchema = z.string().regex(/^[A-Za-z0-9][\w.:@-]{0,252}$/);

const MAX_DESCRIBED_EVENTS = 6;
/** Keeps a file in a ConfigMap from displacing the other keys. */
const MAX_VALUE_LINES = 80;

export const KUBE_DESCRIBE = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Shows one Kubernetes object: its state, events and specification, with probes, limits and references.',
  arguments: z.strictObject({ kind: KindSchema, namespace: NamespaceSchema.optional(), name: ObjectNameSchema }),
  run: async ({ kind: given, namespace, name }, { cluster, signal, redact, now }) => {
    const resolved = await resolveKind(given, cluster, signal);
    if ('refusal' in resolved) return resolved;
    const { kind, note } = resolved;
    if (kind.isNamespaced && namespace === undefined) return { refusal: 'This kind requires a namespace.' };
    const object = await cluster.get({ resource: kind, namespace, name }, signal);
    const [events, { summarize, notes }] = await Promise.all([
      loadEvents(object, cluster, signal),
      loadSummarizer(kind, namespace, cluster, signal),
    ]);
    const withhold = SUMMARIES.has(formatKind(kind)) ? withholdValues : withholdUnknownKind;
    const policy = createValuePolicy(cluster.showValues, kind, readText(object, 'metadata.namespace'));
    const { apiVersion: _version, kind: _kind, metadata, status, ...spec } = withhold(object, policy);
    const lines = [
      summarize(object, now()).text,
      formatManagers(object),
      ...events.slice(0, MAX_DESCRIBED_EVENTS).map((line) => `event ${line}`),
      ...Object.entries({ ...spec, status, metadata })
        .flatMap(([field, value]) => renderField(field, value))
        .flatMap((line) => splitValue(line, redact)),
    ].filter(Boolean);
    const more = events.length - MAX_DESCRIBED_EVENTS;
    return {
      lines,
      notes: [
        note,
        ...notes,
        hasServiceLinks(object) && SERVICE_LINKS_NOTE,
        lines.some((line) => line.includes(WITHHELD)) && WITHHELD_NOTE,
        more > 0 && `It has ${more} more events.`,
      ].filter((each) => typeof each === 'string'),
    };
  },
});

const SERVICE_LINKS_NOTE =
  'enableServiceLinks is on: containers also get variables like NAME_PORT=tcp://IP:PORT for each Service that was in the namespace when they started, unless they set them.';

function hasServiceLinks(object: JsonObject): boolean {
  return [readObject(object, 'spec'), readObject(object, 'spec.template.spec')].some(
    (spec) => readObjects(spec, 'containers').length > 0 && spec.enableServiceLinks !== false,
  );
}

/** Splits a value of several lines, after masking it: a private key is recognised only as a whole. */
function splitValue(line: string, redact: Redact): string[] {
  if (!line.includes('\n')) return [line];
  const [first = '', ...rest] = maskText(line, redact).trimEnd().split('\n');
  const omitted = rest.length > MAX_VALUE_LINES ? [`[${rest.length - MAX_VALUE_LINES} more lines]`] : [];
  return [first, ...[...rest.slice(0, MAX_VALUE_LINES), ...omitted].map((each) => `  | ${each}`)];
}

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
