import type { JsonObject } from '../../../../../../lib/json.ts';
import { readObject, readObjects, readText, readTexts } from '../../fields.ts';
import { NameSchema } from '../arguments.ts';
import { findCommit, isVersion, parseRepository } from '../commits.ts';
import { explainFailure, findKind, formatHeading, MAX_SYNCS, NO_COMMIT, type Reading } from './gitops.ts';
import { formatStep } from './origins.ts';

const TITLE = 'Argo CD Application';

/** One source of an Application, at one revision. */
interface Source {
  readonly subject: 'manifests commit' | 'chart version';
  readonly revision: string;
  readonly repository?: string;
}

/** Describes the syncs of the Application that manages a workload. Returns nothing if none does. */
export async function describeArgo(workload: JsonObject, reading: Reading): Promise<string[]> {
  const labels = readObject(workload, 'metadata.labels');
  const tracked = readObject(workload, 'metadata.annotations')['argocd.argoproj.io/tracking-id'];
  const certain = tracked ?? labels['argocd.argoproj.io/instance'];
  // Helm sets this label too. The name of an Application outside Argo CD's namespace starts with `NAMESPACE_`.
  const [instance = ''] = String(certain ?? labels['app.kubernetes.io/instance'] ?? '').split(':');
  const name = NameSchema.safeParse(instance.split('_').at(-1)).data;
  if (name === undefined) return [];
  const subject = `${TITLE} ${name}${certain === undefined ? ', which may manage this workload,' : ''}`;
  const describe = async () => {
    const resource = await findKind('applications.argoproj.io', reading);
    if (resource === undefined) return certain === undefined ? [] : [`${subject} is not in this cluster`];
    const { items } = await reading.cluster.list({ resource, fieldSelector: `metadata.name=${name}` }, reading.signal);
    const application = items.find((each) => manages(each, workload));
    return application
      ? formatApplication(application)
      : [`No ${TITLE} ${name} lists this workload, in the namespaces that this node may read`];
  };
  return await describe().catch(explainFailure(subject));
}

function manages(application: JsonObject, workload: JsonObject): boolean {
  const { name, namespace } = readObject(workload, 'metadata');
  return readObjects(application, 'status.resources').some(
    (each) => each.kind === workload.kind && each.name === name && each.namespace === namespace,
  );
}

function formatApplication(application: JsonObject): string[] {
  // The history has only successful syncs, the oldest first.
  const syncs = readObjects(application, 'status.history')
    .toReversed()
    .map((entry) => ({ time: readText(entry, 'deployedAt'), sources: listSources(entry, entry) }));
  const operation = readObject(application, 'status.operationState');
  const result = readObject(operation, 'syncResult');
  const attempted = operation.phase === 'Succeeded' ? [] : listSources(result, result);
  const comparison = readObject(application, 'status.sync');
  const isNew = (source: Source, known: readonly Source[] = []) =>
    !known.some(({ revision }) => revision === source.revision);
  const synced = syncs[0]?.sources ?? [];
  const lines = [
    ...listSources(comparison, readObject(comparison, 'comparedTo'))
      .filter((source) => isNew(source, [...synced, ...attempted]))
      .map((source) => formatSource(source, [], 'the target; no sync to it is recorded')),
    ...attempted.map((source) =>
      formatSource(source, synced, `sync started ${readText(operation, 'startedAt')} and has not succeeded`),
    ),
    ...syncs.slice(0, MAX_SYNCS).flatMap(({ time, sources }, at) => {
      const earlier = syncs[at + 1]?.sources ?? [];
      const changed = sources.filter((source) => isNew(source, earlier));
      return (changed.length > 0 ? changed : sources).map((source) => formatSource(source, earlier, `synced ${time}`));
    }),
  ];
  return [formatHeading(TITLE, application), ...(lines.length > 0 ? lines : [NO_COMMIT])];
}

/** An Application has either `source` and `revision`, or lists of both. */
function listSources(withRevisions: JsonObject, withSources: JsonObject): Source[] {
  const several = readObjects(withSources, 'sources');
  const sources = several.length > 0 ? several : [readObject(withSources, 'source')];
  const revisions = several.length > 0 ? readTexts(withRevisions, 'revisions') : [readText(withRevisions, 'revision')];
  return sources.flatMap((source, at): Source[] => {
    const revision = revisions[at] ?? '';
    if (source.chart) return isVersion(revision) ? [{ subject: 'chart version', revision }] : [];
    const commit = findCommit(revision);
    const repository = parseRepository(readText(source, 'repoURL'));
    return commit === undefined ? [] : [{ subject: 'manifests commit', revision: commit, repository }];
  });
}

function formatSource({ subject, revision, repository }: Source, earlier: readonly Source[], remark: string): string {
  const was = earlier.find((each) => each.subject === subject && each.repository === repository)?.revision;
  return ` ${subject} ${formatStep(was, revision, repository)} (${remark})`;
}
