import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { NameSchema, NamespaceSchema } from '../arguments.ts';
import { findCommit, isVersion, parseRepository } from '../commits.ts';
import {
  type ClusterReadContext,
  explainFailure,
  findKind,
  formatHeading,
  joinReports,
  MAX_SYNCS,
  NO_COMMIT,
  parsePath,
  type SyncReport,
  toApplied,
} from './gitops.ts';
import { formatStep } from './origins.ts';

const KINDS = {
  Kustomization: 'kustomizations.kustomize.toolkit.fluxcd.io',
  HelmRelease: 'helmreleases.helm.toolkit.fluxcd.io',
  GitRepository: 'gitrepositories.source.toolkit.fluxcd.io',
  OCIRepository: 'ocirepositories.source.toolkit.fluxcd.io',
};

/** Flux applies first, then prunes, and then checks health. */
const APPLIED_REASONS: ReadonlyMap<unknown, string> = new Map([
  ['ReconciliationSucceeded', ''],
  ['PruneFailed', 'pruning failed'],
  ['HealthCheckFailed', 'the health check failed'],
]);

interface Step {
  readonly commit: string;
  readonly remark: string;
  readonly time?: string;
  readonly reverted?: string[];
  readonly isPending?: boolean;
}

interface Reference {
  readonly kind: keyof typeof KINDS;
  readonly namespace: unknown;
  readonly name: unknown;
}

/** The object, or else the lines that say why it is missing. */
type Loaded = { readonly object?: JsonObject; readonly lines: readonly string[] };

/** Describes what the Kustomization or HelmRelease that manages a workload has applied. Returns nothing if none does. */
export async function describeFlux(workload: JsonObject, reading: ClusterReadContext): Promise<SyncReport> {
  const release = await load(findOwner(workload, 'HelmRelease'), reading);
  // The values of a release are in its own manifest, which a Kustomization applies.
  const kustomization = await load(findOwner(release.object ?? workload, 'Kustomization'), reading);
  return joinReports([
    release.object ? await describeRelease(release.object, reading) : release,
    kustomization.object ? await describeKustomization(kustomization.object, reading) : kustomization,
  ]);
}

function findOwner(object: JsonObject, kind: 'Kustomization' | 'HelmRelease'): Reference {
  const labels = readObject(object, 'metadata.labels');
  const group = KINDS[kind].replace(/^\w+\./, '');
  return { kind, namespace: labels[`${group}/namespace`], name: labels[`${group}/name`] };
}

async function load(reference: Reference, reading: ClusterReadContext): Promise<Loaded> {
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
async function describeSource(owner: JsonObject, path: string, reading: ClusterReadContext) {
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
    fetched: commit,
    repository: parseRepository(String(url)),
    lines: [joinParts([formatHeading(`Flux ${kind}`, object), fetched])],
  };
}

/** `main@sha1:HASH`, or `main/HASH` before Flux 2.0. The name of a branch or tag is not searched. */
function parseRevision(revision: unknown): string | undefined {
  return /(?:^|\/|sha1:)([0-9a-f]{40})$/.exec(String(revision))?.[1];
}

async function describeKustomization(kustomization: JsonObject, reading: ClusterReadContext): Promise<SyncReport> {
  const { repository, fetched, lines: source } = await describeSource(kustomization, 'spec.sourceRef', reading);
  const steps = listSteps(readObject(kustomization, 'status'));
  const path = parsePath(readText(kustomization, 'spec.path'));
  const shown = steps.slice(0, MAX_SYNCS).map((step, at) => ({ ...step, was: steps[at + 1]?.commit }));
  const lines = shown.map(
    ({ was, commit, remark }) =>
      ` manifests commit ${formatStep(was, commit, repository)} (${remark}${path ? `; path ${path}` : ''})`,
  );
  const isApplied = (commit: string) => steps.some((step) => step.commit === commit && !step.isPending);
  return {
    lines: [formatHeading('Flux Kustomization', kustomization), ...(lines.length > 0 ? lines : [NO_COMMIT]), ...source],
    applied: shown.flatMap(({ was, commit, time, reverted, isPending }) =>
      isPending ? [] : toApplied(was, commit, time, { reverted, path }),
    ),
    pending: [fetched, steps[0]?.commit].flatMap((commit) => (commit && !isApplied(commit) ? [commit] : [])),
  };
}

/** Returns the commits of a Kustomization, newest first. */
function listSteps(status: JsonObject): Step[] {
  const history = listHistory(status);
  // Set only after the health check. The revision of an OCI artifact is a digest, and its origin is the commit.
  const healthy = parseRevision(status.lastAppliedOriginRevision) ?? parseRevision(status.lastAppliedRevision);
  const isListed = healthy === undefined || history.some(({ commit }) => commit === healthy);
  const steps = isListed ? history : [...history, { commit: healthy, remark: 'last applied' }];
  const commit = parseRevision(status.lastAttemptedRevision);
  if (commit === undefined || commit === steps[0]?.commit) return steps;
  const isApplied = readObjects(status, 'conditions').some(({ type, reason }) =>
    type === 'Healthy' ? reason === 'Progressing' : type === 'Ready' && APPLIED_REASONS.get(reason),
  );
  const remark = `${isApplied ? 'applied' : 'attempted'}, and has not succeeded`;
  return [{ commit, remark, isPending: !isApplied }, ...steps];
}

/** Since Flux 2.7. An entry has the last commit that produced its manifests, so a revert moves an old one to the front. */
function listHistory(status: JsonObject): Step[] {
  const entries = readObjects(status, 'history').filter((entry) => APPLIED_REASONS.has(entry.lastReconciledStatus));
  const readCommit = (entry: JsonObject) =>
    parseRevision(readText(entry, 'metadata.originRevision')) ?? parseRevision(readText(entry, 'metadata.revision'));
  return entries.flatMap((entry, at) => {
    const [commit, first] = [readCommit(entry), readText(entry, 'firstReconciled')];
    const between = entries
      .slice(at)
      .filter((each) => each.digest !== entry.digest && readText(each, 'lastReconciled') > first);
    const replaced = readText(between[0], 'lastReconciled');
    // With substituted variables, manifests change without a commit.
    const reverted = between.flatMap((each) => readCommit(each) ?? []).filter((each) => each !== commit);
    const when = replaced
      ? `a return, after ${replaced}, to the manifests of ${first}`
      : `these manifests were first applied ${first}`;
    const remark = joinParts([when, APPLIED_REASONS.get(entry.lastReconciledStatus)], '; ');
    // The lower bound is enough to tell that an alert began before the return.
    return commit ? [{ commit, remark, reverted, time: replaced || first }] : [];
  });
}

async function describeRelease(release: JsonObject, reading: ClusterReadContext): Promise<SyncReport> {
  const path = readText(release, 'spec.chartRef.name') ? 'spec.chartRef' : 'spec.chart.spec.sourceRef';
  const { repository, fetched, lines: source } = await describeSource(release, path, reading);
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
  const commits = history.map(readCommit);
  return {
    lines: [formatHeading('Flux HelmRelease', release), ...(lines.length > 0 ? lines : [NO_COMMIT]), ...source],
    applied: history
      .slice(0, MAX_SYNCS)
      .flatMap((entry, at) => toApplied(commits[at + 1], commits[at], readText(entry, 'lastDeployed'))),
    pending: fetched && !commits.some((commit) => commit && fetched.startsWith(commit)) ? [fetched] : [],
  };
}
