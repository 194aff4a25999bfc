import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { NameSchema } from '../arguments.ts';
import { findCommit, isVersion, parseRepository } from '../commits.ts';
import {
  type ClusterReadContext,
  explainFailure,
  findKind,
  formatHeading,
  MAX_SYNCS,
  NO_COMMIT,
  parsePath,
  type SyncReport,
  toApplied,
} from './gitops.ts';
import { formatStep } from './origins.ts';

const TITLE = 'Argo CD Application';

/** One source of an Application, at one revision. */
interface Source {
  readonly subject: 'manifests commit' | 'chart version' | 'artifact digest';
  readonly revision: string;
  readonly repository?: string;
  readonly path?: string;
  readonly chart?: string;
  /** The repository or chart. Never shown, because a URL may hold a password. */
  readonly origin: string;
  /** Its position among the sources with that origin. */
  readonly position: number;
}

/** Describes the syncs of the Application that manages a workload. Returns nothing if none does. */
export async function describeArgo(workload: JsonObject, reading: ClusterReadContext): Promise<SyncReport> {
  const labels = readObject(workload, 'metadata.labels');
  const tracked = readObject(workload, 'metadata.annotations')['argocd.argoproj.io/tracking-id'];
  const certain = tracked ?? labels['argocd.argoproj.io/instance'];
  // Helm sets this label too. The name of an Application outside Argo CD's namespace starts with `NAMESPACE_`.
  const [instance = ''] = String(certain ?? labels['app.kubernetes.io/instance'] ?? '').split(':');
  const name = NameSchema.safeParse(instance.split('_').at(-1)).data;
  if (name === undefined) return { lines: [] };
  const subject = `${TITLE} ${name}${certain === undefined ? ', which may manage this workload,' : ''}`;
  const describe = async (): Promise<SyncReport> => {
    const resource = await findKind('applications.argoproj.io', reading);
    if (resource === undefined) return { lines: certain === undefined ? [] : [`${subject} is not in this cluster`] };
    const { items } = await reading.cluster.list({ resource, fieldSelector: `metadata.name=${name}` }, reading.signal);
    const application = items.find((each) => manages(each, workload));
    return application
      ? formatApplication(application)
      : { lines: [`No ${TITLE} ${name} lists this workload, in the namespaces that this node may read`] };
  };
  return await describe().catch((error: unknown) => ({ lines: explainFailure(subject)(error) }));
}

function manages(application: JsonObject, workload: JsonObject): boolean {
  const { name, namespace } = readObject(workload, 'metadata');
  return readObjects(application, 'status.resources').some(
    (each) => each.kind === workload.kind && each.name === name && each.namespace === namespace,
  );
}

function formatApplication(application: JsonObject): SyncReport {
  // The history has only successful syncs, the oldest first.
  const syncs = readObjects(application, 'status.history')
    .toReversed()
    .map((entry) => ({
      time: readText(entry, 'deployedAt'),
      start: readText(entry, 'deployStartedAt'),
      sources: listSources(entry, entry),
    }));
  const operation = readObject(application, 'status.operationState');
  const result = readObject(operation, 'syncResult');
  const attempted = operation.phase === 'Succeeded' ? [] : listSources(result, result);
  const comparison = readObject(application, 'status.sync');
  const isNew = (source: Source, known: readonly Source[]) => findRevision(source, known) !== source.revision;
  const synced = syncs[0]?.sources ?? [];
  const targets = listSources(comparison, readObject(comparison, 'comparedTo'));
  const lines = [
    ...targets
      .filter((source) => isNew(source, synced) && isNew(source, attempted))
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
  // A sync may wait or fail after it has applied resources.
  const hasApplied = readObjects(result, 'resources').some(({ status, hookType }) => status === 'Synced' && !hookType);
  const started = readText(operation, 'startedAt');
  const unfinished = hasApplied && attempted.length > 0 ? [{ time: started, start: started, sources: attempted }] : [];
  const done = [...unfinished, ...syncs];
  const isCommit = ({ subject }: Source) => subject === 'manifests commit';
  return {
    lines: [formatHeading(TITLE, application), ...(lines.length > 0 ? lines : [NO_COMMIT])],
    applied: done.slice(0, MAX_SYNCS + 1).flatMap(({ time, start, sources }, at) =>
      sources.filter(isCommit).flatMap((each) =>
        toApplied(findRevision(each, done[at + 1]?.sources), each.revision, time, {
          path: each.path,
          startedAt: Date.parse(start) || undefined,
        }),
      ),
    ),
    pending: [...targets, ...attempted]
      .filter((source) => isCommit(source) && done.every(({ sources }) => isNew(source, sources)))
      .map(({ revision }) => revision),
  };
}

/** An Application has either `source` and `revision`, or lists of both. */
function listSources(withRevisions: JsonObject, withSources: JsonObject): Source[] {
  const several = readObjects(withSources, 'sources');
  const sources = several.length > 0 ? several : [readObject(withSources, 'source')];
  const revisions = several.length > 0 ? readTexts(withRevisions, 'revisions') : [readText(withRevisions, 'revision')];
  const readRepository = (source: JsonObject) => parseRepository(readText(source, 'repoURL'));
  const readOrigin = (source: JsonObject) => `${readRepository(source) ?? source.repoURL} ${source.chart}`;
  const origins = sources.map(readOrigin);
  const hasSeveralCharts = sources.filter(({ chart }) => chart).length > 1;
  return sources.flatMap((source, at): Source[] => {
    const [revision = '', origin = ''] = [revisions[at], origins[at]];
    const place = { origin, position: origins.slice(0, at).filter((each) => each === origin).length };
    const digest = /^sha256:[0-9a-f]{12}/.exec(revision)?.[0];
    if (digest !== undefined) return [{ ...place, subject: 'artifact digest', revision: digest }];
    if (source.chart || readText(source, 'repoURL').startsWith('oci://')) {
      const chart = hasSeveralCharts ? NameSchema.safeParse(source.chart).data : undefined;
      return isVersion(revision) ? [{ ...place, subject: 'chart version', revision, chart }] : [];
    }
    const commit = findCommit(revision);
    const path = parsePath(readText(source, 'path'));
    return commit
      ? [{ ...place, subject: 'manifests commit', revision: commit, repository: readRepository(source), path }]
      : [];
  });
}

/** Returns the revision of the same source in another sync, between which sources may have been added or removed. */
function findRevision({ origin, position }: Source, sync: readonly Source[] = []): string | undefined {
  return sync.find((each) => each.origin === origin && each.position === position)?.revision;
}

function formatSource(source: Source, earlier: readonly Source[], remark: string): string {
  const { subject, revision, repository, chart, path } = source;
  return ` ${subject} ${formatStep(findRevision(source, earlier), revision, repository ?? chart)} (${remark}${path ? `; path ${path}` : ''})`;
}
