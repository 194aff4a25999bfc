import * as z from 'zod';
import { isObject, type JsonObject } from '../../../../../lib/json.ts';
import { COMMON_KINDS } from '../../../../ports/node-tools.ts';
import { WITHHELD } from '../../../../text/secrets/secret-patterns.ts';
import { readNumber, readObject, readObjects, readText } from '../fields.ts';
import { defineNodeTool, formatTime, joinParts, NOT_SERVED } from '../node-tool.ts';
import { defineKindSchema, NameSchema, NamespaceSchema } from './arguments.ts';
import { listChildren, renderInline } from './render.ts';
import { formatSelector } from './selectors.ts';
import { formatImages, summarizeDaemonSet, summarizeReplicas } from './summaries/workloads.ts';
import { createValuePolicy, type ValuePolicy, WITHHELD_NOTE, withholdValues } from './withhold.ts';

interface Revision {
  readonly number: number;
  readonly created: string;
  readonly template: JsonObject;
  /** Only for ReplicaSets. */
  readonly readiness?: string;
}

export const KUBE_ROLLOUTS = defineNodeTool({
  label: 'KUBERNETES',
  description: 'Lists the revisions of a workload, newest first, and what each changed.',
  arguments: z.strictObject({
    namespace: NamespaceSchema,
    name: NameSchema,
    kind: defineKindSchema(['deployments', 'statefulsets', 'daemonsets']).optional().describe('Default: deployments.'),
  }),
  run: async ({ namespace, name, kind = 'deployments' }, { cluster, signal, now }) => {
    if (cluster === undefined) return NOT_SERVED;
    const workload = await cluster.get({ resource: kind, namespace, name }, signal);
    const resource = kind === 'deployments' ? 'replicasets' : 'controllerrevisions';
    const labelSelector = formatSelector(readObject(workload, 'spec.selector'));
    const { items, cut } = await cluster.list({ resource, namespace, labelSelector }, signal);
    const uid = readText(workload, 'metadata.uid');
    const revisions = items
      .filter((item) => readObjects(item, 'metadata.ownerReferences').some((owner) => owner.uid === uid))
      .map(kind === 'deployments' ? fromReplicaSet : fromControllerRevision)
      .sort((a, b) => b.number - a.number);
    const policy = createValuePolicy(cluster.showValues, COMMON_KINDS[kind], namespace);
    const changes = revisions.flatMap((each, at) => formatRevision(each, revisions[at + 1], policy));
    return {
      lines: [(kind === 'daemonsets' ? summarizeDaemonSet : summarizeReplicas)(workload).text, ...changes],
      notes: [
        `The current time is ${formatTime(now())}. After a rollback, a revision keeps its original creation time.`,
        ...(changes.some((line) => line.includes(WITHHELD)) ? [WITHHELD_NOTE] : []),
        ...(cut ? ['Not all revisions were read.'] : []),
      ],
    };
  },
});

function fromReplicaSet(set: JsonObject): Revision {
  return {
    number: Number(readObject(set, 'metadata.annotations')['deployment.kubernetes.io/revision']) || 0,
    created: readText(set, 'metadata.creationTimestamp'),
    template: readObject(set, 'spec.template'),
    readiness: `${readNumber(set, 'status.readyReplicas')}/${readNumber(set, 'spec.replicas')} ready`,
  };
}

function fromControllerRevision(revision: JsonObject): Revision {
  return {
    number: readNumber(revision, 'revision'),
    created: readText(revision, 'metadata.creationTimestamp'),
    template: readObject(revision, 'data.spec.template'),
  };
}

function formatRevision(
  { number, created, template, readiness }: Revision,
  before: Revision | undefined,
  policy: ValuePolicy,
): string[] {
  const head = joinParts([`revision ${number} (created ${created})`, readiness, formatImages(template)]);
  if (before === undefined) return [head];
  const [from, to] = [before.template, template].map((raw) => ({ raw, shown: withholdValues(raw, policy) }));
  return [head, ...listChanges('', from, to)];
}

/** A value, and what may be shown of it. Values are compared as they are, so that a withheld change is named too. */
interface Side {
  readonly raw: unknown;
  readonly shown: unknown;
}

function listChanges(path: string, from: Side | undefined, to: Side | undefined): string[] {
  if (path.endsWith('.pod-template-hash') || JSON.stringify(from?.raw) === JSON.stringify(to?.raw)) return [];
  if (hasFields(from?.shown) && hasFields(to?.shown)) {
    const [before, after] = [splitSide(from), splitSide(to)];
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) =>
      listChanges(
        name.startsWith('[') || path === '' ? path + name : `${path}.${name}`,
        before.get(name),
        after.get(name),
      ),
    );
  }
  const [before = '', after] = [from, to].map((side) => renderInline(side?.shown) || 'none');
  return [
    ` ${path} ${before === after ? `changed${before.includes(WITHHELD) ? ` ${WITHHELD}` : ''}` : `was ${before}, is ${after}`}`,
  ];
}

/** A list of words, such as a command, is compared as a whole. */
function hasFields(value: unknown): boolean {
  return isObject(value) || (Array.isArray(value) && value.every(isObject));
}

function splitSide(side: Side | undefined): ReadonlyMap<string, Side> {
  const raw = new Map(listChildren(side?.raw));
  return new Map(listChildren(side?.shown).map(([name, shown]) => [name, { raw: raw.get(name), shown }]));
}
