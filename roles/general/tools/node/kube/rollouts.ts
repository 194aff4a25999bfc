import * as z from 'zod';
import type { JsonObject } from '../../../../../lib/json.ts';
import { COMMON_KINDS } from '../../../../ports/node-tools.ts';
import { WITHHELD } from '../../../../text/secrets/secret-patterns.ts';
import { readNumber, readObject, readObjects, readText } from '../fields.ts';
import { formatTime, joinParts } from '../node-tool.ts';
import { defineKindSchema, NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';
import { describeArgo } from './rollouts/argo.ts';
import { compareObjects } from './rollouts/changes.ts';
import { describeConfigMaps } from './rollouts/config-maps.ts';
import { describeFlux } from './rollouts/flux.ts';
import { findOrigins, formatOrigins, hasCommit, type Origins } from './rollouts/origins.ts';
import { formatSelector } from './selectors.ts';
import { formatImages, summarizeDaemonSet, summarizeReplicas } from './summaries/workloads.ts';
import { createValuePolicy, type ValuePolicy, WITHHELD_NOTE, withholdValues } from './withhold.ts';

interface Revision {
  readonly number: number;
  readonly created: string;
  readonly template: JsonObject;
  /** Only for ReplicaSets. */
  readonly readiness?: string;
  /** The ReplicaSet or ControllerRevision, to which Kubernetes copies the annotations of the workload. */
  readonly object: JsonObject;
}

type TracedRevision = Revision & { readonly origins: Origins };

export const KUBE_ROLLOUTS = defineKubeTool({
  label: 'KUBERNETES',
  description:
    'Lists the revisions of a workload, newest first, with their commits and what each changed. Also shows its ConfigMaps, and syncs of Argo CD or Flux.',
  arguments: z.strictObject({
    namespace: NamespaceSchema,
    name: NameSchema,
    kind: defineKindSchema(['deployments', 'statefulsets', 'daemonsets']).optional().describe('Default: deployments.'),
  }),
  run: async ({ namespace, name, kind = 'deployments' }, { cluster, signal, now }) => {
    const workload = await cluster.get({ resource: kind, namespace, name }, signal);
    const resource = kind === 'deployments' ? 'replicasets' : 'controllerrevisions';
    const labelSelector = formatSelector(readObject(workload, 'spec.selector'));
    const { items, cut } = await cluster.list({ resource, namespace, labelSelector }, signal);
    const uid = readText(workload, 'metadata.uid');
    const policy = createValuePolicy(cluster.showValues, COMMON_KINDS[kind], namespace);
    const revisions = items
      .filter((item) => readObjects(item, 'metadata.ownerReferences').some((owner) => owner.uid === uid))
      .map(kind === 'deployments' ? fromReplicaSet : fromControllerRevision)
      .sort((a, b) => b.number - a.number)
      .map((revision, at) => {
        const described = [revision.template, revision.object, ...(at === 0 ? [workload] : [])];
        return { ...revision, origins: findOrigins(withholdValues(revision.template, policy), described) };
      });
    const reading = { cluster, signal };
    const [argo, flux, configMaps] = await Promise.all([
      describeArgo(workload, reading),
      describeFlux(workload, reading),
      describeConfigMaps(
        namespace,
        revisions.map(({ template }) => template),
        reading,
      ),
    ]);
    const [newest = [], ...older] = revisions.map((each, at) => formatRevision(each, revisions[at + 1], policy));
    // Older revisions come last, because the end of a long result is omitted.
    const changes = [...newest, ...configMaps, ...argo, ...flux, ...older.flat()];
    return {
      lines: [(kind === 'daemonsets' ? summarizeDaemonSet : summarizeReplicas)(workload).text, ...changes],
      notes: [
        `The current time is ${formatTime(now())}. After a rollback, a revision keeps its original creation time.`,
        ...describeCommits(revisions, argo.length + flux.length > 1),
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
    object: set,
  };
}

function fromControllerRevision(revision: JsonObject): Revision {
  return {
    number: readNumber(revision, 'revision'),
    created: readText(revision, 'metadata.creationTimestamp'),
    template: readObject(revision, 'data.spec.template'),
    object: revision,
  };
}

function formatRevision(revision: TracedRevision, before: TracedRevision | undefined, policy: ValuePolicy): string[] {
  const { number, created, template, readiness, origins } = revision;
  return [
    joinParts([`revision ${number} (created ${created})`, readiness, formatImages(template)]),
    ...formatOrigins(origins, before?.origins),
    ...(before ? compareObjects(before.template, template, policy) : []),
  ];
}

/** Says what the lines cannot: which commits are unknown. */
function describeCommits([newest, previous]: readonly TracedRevision[], hasManifests: boolean): string[] {
  const isKnown = newest !== undefined && hasCommit(newest.origins);
  return [
    !isKnown && 'No application commit was found in the image tags, labels and annotations of the newest revision.',
    isKnown &&
      !(previous && hasCommit(previous.origins)) &&
      'The application commit before the newest revision is unknown.',
    hasManifests &&
      'A manifests commit is what Argo CD or Flux applied. The image may be built from another commit or repository.',
  ].filter((note) => note !== false);
}
