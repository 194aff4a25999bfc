import * as z from 'zod';
import { readNumber, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { formatTime, joinParts } from '../context/tools/node-tool.ts';
import { defineKindSchema, NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';
import { describeArgo } from './rollouts/argo.ts';
import { compareObjects, findChanges } from './rollouts/changes.ts';
import { describeConfigMaps } from './rollouts/config-maps.ts';
import { describeFlux } from './rollouts/flux.ts';
import { type ClusterReadContext, joinReports } from './rollouts/gitops.ts';
import { listLatestRollouts } from './rollouts/latest.ts';
import { completeOrigins, findOrigins, formatOrigins, hasCommit, listSteps, type Origins } from './rollouts/origins.ts';
import { type Revision, WORKLOAD_KINDS } from './rollouts/revisions.ts';
import type { Rollout, RolloutFields } from './rollouts/rollout.ts';
import { ARGO_ROLLOUTS, type LoadedWorkload, loadWorkload } from './rollouts/workload.ts';
import { formatImages } from './summaries/workloads.ts';
import { loadSummarizer } from './summaries.ts';
import { createValuePolicy, type ValuePolicy, WITHHELD_NOTE, withholdValues } from './withhold.ts';

type TracedRevision = Revision & { readonly origins: Origins };

export const KUBE_ROLLOUTS = defineKubeTool({
  label: 'KUBERNETES',
  description:
    'Lists the revisions of a workload, newest first, with their commits and what each changed. Also shows its ConfigMaps, and syncs of Argo CD or Flux. Without a name, lists the latest rollouts of all workloads.',
  arguments: z.strictObject({
    namespace: NamespaceSchema.optional(),
    name: NameSchema.optional(),
    kind: defineKindSchema(WORKLOAD_KINDS).optional().describe('Default: deployments, then rollouts (Argo).'),
  }),
  run: async ({ namespace, name, kind: given }, { cluster, signal, now }) => {
    const reading = { cluster, signal };
    const currentTime = `The current time is ${formatTime(now())}.`;
    if (name === undefined) {
      const { lines, notes } = await listLatestRollouts(given ? [given] : WORKLOAD_KINDS, namespace, reading);
      return { lines, fields: {}, notes: [currentTime, ...notes] };
    }
    if (namespace === undefined) return { refusal: 'A name requires a namespace.' };
    const loaded = await loadWorkload(given, { namespace, name }, reading);
    const [{ summarize }, { latest, older, fields, notes }] = await Promise.all([
      loadSummarizer(loaded.kind, namespace, cluster, signal),
      describeHistory(namespace, loaded, reading),
    ]);
    return {
      // Older revisions come last, because the end of a long result is omitted.
      lines: [...(loaded.unread ?? [summarize(loaded.workload, now()).text]), ...latest, ...older],
      fields: fields ?? {},
      notes: [`${currentTime} After a rollback, a revision keeps its original creation time.`, ...notes],
    };
  },
});

export interface History {
  /** The newest revision, its ConfigMaps, and the syncs of Argo CD or Flux. */
  readonly latest: readonly string[];
  readonly older: readonly string[];
  /** How the newest revision differs from the one before. */
  readonly differences: readonly string[];
  readonly fields?: RolloutFields;
  readonly notes: readonly string[];
}

export async function describeHistory(
  namespace: string,
  { kind, workload, history, cut }: LoadedWorkload,
  reading: ClusterReadContext,
): Promise<History> {
  const policy = createValuePolicy(reading.cluster.showValues, kind, namespace);
  const traced = history.map((revision, at) => {
    const described = [revision.template, revision.object, ...(at === 0 ? [workload] : [])];
    return { ...revision, origins: findOrigins(withholdValues(revision.template, policy), described) };
  });
  const allOrigins = traced.map(({ origins }) => origins);
  const revisions = traced.map((each) => ({ ...each, origins: completeOrigins(each.origins, allOrigins) }));
  const [argo, flux, configMaps] = await Promise.all([
    describeArgo(workload, reading),
    describeFlux(workload, reading),
    describeConfigMaps(
      namespace,
      revisions.map(({ template }) => template),
      reading,
    ),
  ]);
  const [newest = [], ...rest] = revisions.map((each, at) => formatRevision(each, revisions[at + 1], policy));
  const { lines: synced, applied, pending } = joinReports([argo, flux]);
  const restored = kind === ARGO_ROLLOUTS ? listRestored(workload, revisions) : [];
  const [latest, older] = [[...newest, ...configMaps, ...synced], rest.flat()];
  const rollouts = listRollouts([...restored, ...revisions], policy);
  return {
    latest,
    older,
    differences:
      revisions[0] && revisions[1] ? compareObjects(revisions[1].template, revisions[0].template, policy) : [],
    fields: revisions.length === 0 ? undefined : { rollouts, syncs: { applied, pending } },
    notes: [
      ...restored.map(({ number }) => `The newest revision was aborted or has no Pods. Revision ${number} runs.`),
      ...describeCommits(revisions, synced.length > 1),
      ...([...latest, ...older].some((line) => line.includes(WITHHELD)) ? [WITHHELD_NOTE] : []),
      ...(cut ? ['Not all revisions were read.'] : []),
    ],
  };
}

/** An aborted Argo Rollout returns to its stable revision without giving it a new number. */
function listRestored(rollout: JsonObject, [newest, ...older]: readonly TracedRevision[]): TracedRevision[] {
  const hasPods = (revision?: Revision) => readNumber(revision?.object, 'spec.replicas') > 0;
  const [stable, abortedAt] = [older.find(hasPods), readText(rollout, 'status.abortedAt')];
  return stable && (abortedAt !== '' || !hasPods(newest)) ? [{ ...stable, created: abortedAt }] : [];
}

function listRollouts(revisions: readonly TracedRevision[], policy: ValuePolicy): Rollout[] {
  const rollouts = revisions.flatMap(({ origins, template, created }, index) => {
    const before = revisions[index + 1];
    if (before === undefined) return [];
    const steps = listSteps(origins, before.origins);
    const hasNewImage = findChanges(before.template, template, policy).some(({ path }) =>
      /^spec\..+\.image$/.test(path),
    );
    if (!hasNewImage && !steps.some(({ isCommit }) => isCommit)) return [];
    const at = Date.parse(created);
    // A revision that is used again keeps its creation time.
    return [{ steps, ...(at >= Date.parse(before.created) && { at }) }];
  });
  return rollouts.map((rollout, index) => ({ ...rollout, isNewest: index === 0 }));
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
