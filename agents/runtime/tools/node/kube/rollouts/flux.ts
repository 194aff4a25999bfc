import type { JsonObject } from '../../../../../../lib/json.ts';
import { readObject, readObjects, readText } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { NameSchema, NamespaceSchema } from '../arguments.ts';
import { findCommit, isVersion, parseRepository } from '../commits.ts';
import { explainFailure, findKind, formatHeading, MAX_SYNCS, NO_COMMIT, type Reading } from './gitops.ts';
import { formatStep } from './origins.ts';

const KINDS = {
  Kustomization: 'kustomizations.kustomize.toolkit.fluxcd.io',
  HelmRelease: 'helmreleases.helm.toolkit.fluxcd.io',
  GitRepository: 'gitrepositories.source.toolkit.fluxcd.io',
  OCIRepository: 'ocirepositories.source.toolkit.fluxcd.io',
};

interface Reference {
  readonly kind: keyof typeof KINDS;
  readonly namespace: unknown;
  readonly name: unknown;
}

/** The object, or else the lines that say why it is missing. */
type Loaded = { readonly object?: JsonObject; readonly lines: readonly string[] };

/** Describes what the Kustomization or HelmRelease that manages a workload has applied. Returns nothing if none does. */
export async function describeFlux(workload: JsonObject, reading: Reading): Promise<string[]> {
  const release = await load(findOwner(workload, 'HelmRelease'), reading);
  // The values of a release are in its own manifest, which a Kustomization applies.
  const kustomization = await load(findOwner(release.object ?? workload, 'Kustomization'), reading);
  return [
    ...(release.object ? await describeRelease(release.object, reading) : release.lines),
    ...(kustomization.object ? await describeKustomization(kustomization.object, reading) : kustomization.lines),
  ];
}

function findOwner(object: JsonObject, kind: 'Kustomization' | 'HelmRelease'): Reference {
  const labels = readObject(object, 'metadata.labels');
  const group = KINDS[kind].replace(/^\w+\./, '');
  return { kind, namespace: labels[`${group}/namespace`], name: labels[`${group}/name`] };
}

async function load(reference: Reference, reading: Reading): Promise<Loaded> {
  const namespace = NamespaceSchema.safeParse(reference.namespace).data;
  const name = NameSchema.safeParse(reference.name).data;
  if (namespace === undefined || name === undefined) return { lines: [] };
  const subject = `Flux ${reference.kind} ${namespace}/${name}`;
  try {
    const resource = await findKind(KINDS[reference.kind], reading);
    if (resource === undefined) return { lines: [`${subject} is not in this cluster`] };
    return { object: await reading.cluster.get({ resource, namespace, name }, reading.signal), lines: [] };
  } catch (error) {
    return { lines: explainFailure(subject)(error) };
  }
}

/** Buckets and Helm repositories have no commits. */
async function describeSource(owner: JsonObject, path: string, reading: Reading) {
  const { kind, name, namespace = readText(owner, 'metadata.namespace') } = readObject(owner, path);
  if (kind !== 'GitRepository' && kind !== 'OCIRepository') return { lines: [] };
  const { object, lines } = await load({ kind, namespace, name }, reading);
  if (object === undefined) return { lines };
  const artifact = readObject(object, 'status.artifact');
  const pushed = readObject(artifact, 'metadata');
  const [url, revision] =
    kind === 'GitRepository'
      ? [readText(object, 'spec.url'), artifact.revision]
      : [pushed['org.opencontainers.image.source'], pushed['org.opencontainers.image.revision']];
  const commit = parseRevision(revision);
  const fetched = commit && `fetched commit ${commit} at ${readText(artifact, 'lastUpdateTime')}`;
  return {
    repository: parseRepository(String(url)),
    lines: [joinParts([formatHeading(`Flux ${kind}`, object), fetched])],
  };
}

/** `main@sha1:HASH`, or `main/HASH` before Flux 2.0. The name of a branch or tag is not searched. */
function parseRevision(revision: unknown): string | undefined {
  return /(?:^|\/|sha1:)([0-9a-f]{40})$/.exec(String(revision))?.[1];
}

async function describeKustomization(kustomization: JsonObject, reading: Reading): Promise<string[]> {
  const { repository, lines: source } = await describeSource(kustomization, 'spec.sourceRef', reading);
  const status = readObject(kustomization, 'status');
  // The revision of an OCI artifact is a digest, and its origin is the commit.
  const applied = parseRevision(status.lastAppliedOriginRevision) ?? parseRevision(status.lastAppliedRevision);
  // Since Flux 2.7. An entry, the newest first, has the last commit that produced its manifests.
  const history = readObjects(status, 'history')
    .filter((entry) => entry.lastReconciledStatus === 'ReconciliationSucceeded')
    .flatMap((entry) => {
      const { originRevision, revision } = readObject(entry, 'metadata');
      const commit = parseRevision(originRevision) ?? parseRevision(revision);
      return commit ? [{ commit, remark: `these manifests were first applied ${entry.firstReconciled}` }] : [];
    });
  const attempted = parseRevision(status.lastAttemptedRevision);
  const steps = [
    ...(attempted && attempted !== applied ? [{ commit: attempted, remark: 'attempted, and has not succeeded' }] : []),
    ...(applied && applied !== history[0]?.commit ? [{ commit: applied, remark: 'last applied' }] : []),
    ...history,
  ];
  const lines = steps
    .slice(0, MAX_SYNCS)
    .map(
      ({ commit, remark }, at) =>
        ` manifests commit ${formatStep(steps[at + 1]?.commit, commit, repository)} (${remark})`,
    );
  return [formatHeading('Flux Kustomization', kustomization), ...(lines.length > 0 ? lines : [NO_COMMIT]), ...source];
}

async function describeRelease(release: JsonObject, reading: Reading): Promise<string[]> {
  const path = readText(release, 'spec.chartRef.name') ? 'spec.chartRef' : 'spec.chart.spec.sourceRef';
  const { repository, lines: source } = await describeSource(release, path, reading);
  // The version of a chart from git may end with its commit, but that of an OCI chart with its digest.
  const isFromGit = readText(release, `${path}.kind`) === 'GitRepository';
  const readVersion = (entry: JsonObject | undefined) => [readText(entry, 'chartVersion')].find(isVersion);
  const readCommit = (entry: JsonObject | undefined) =>
    isFromGit ? findCommit(readVersion(entry)?.split('+')[1] ?? '') : undefined;
  const history = readObjects(release, 'status.history');
  const lines = history.slice(0, MAX_SYNCS).map((entry, at) => {
    const earlier = history[at + 1];
    const commit = readCommit(entry);
    const step = commit
      ? `manifests commit ${formatStep(readCommit(earlier), commit, repository)}`
      : `chart version ${formatStep(readVersion(earlier), readVersion(entry) ?? 'unknown')}`;
    const remarks = [
      `release ${readText(entry, 'version')} of ${readText(entry, 'lastDeployed')}`,
      readText(entry, 'status'),
      earlier && earlier.configDigest !== entry.configDigest && 'its values changed',
    ];
    return ` ${step} (${joinParts(remarks)})`;
  });
  return [formatHeading('Flux HelmRelease', release), ...(lines.length > 0 ? lines : [NO_COMMIT]), ...source];
}
