import { basename } from 'node:path';

/** Test files that one runner executes. */
export interface Batch {
  readonly files: readonly string[];
  /** Purpose of the cluster that they run in, as for `ownCluster`. Absent if the file starts one itself. */
  readonly cluster?: string;
}

/** These tests break their cluster, or reach into its network, so they start it themselves. */
const STARTS_CLUSTER = ['outages/', 'tailnet/'];
/** These tests use the namespaces of the manual, drain the machine, or remove the CRDs. */
const CHANGES_CLUSTER = ['installs/', 'journeys/', 'clusters/'];
/** These tests run nodes as Pods, which fail their probes if they share a processor with the Pods of other tests. */
const HEAVY = ['daemons.', 'agents.', 'incidents/', 'doctor.', 'editor.', 'partner-run.', 'enrolment.'];
/** The longest first, so that no processor is idle at the end. */
const ORDER = ['installs/script', 'clusters/', 'installs/', 'outages/power', 'tailnet/', 'journeys/', ...HEAVY];

const isIn = (parts: readonly string[], file: string) => parts.some((part) => file.startsWith(`test/cluster/${part}`));

export function runsOnAnyCluster(file: string): boolean {
  return !isIn([...STARTS_CLUSTER, ...CHANGES_CLUSTER], file);
}

/** Whether the file gets a second cluster, behind a router. */
export function needsSecondCluster(file: string): boolean {
  return isIn(['clusters/', 'journeys/two-clusters.'], file);
}

/** Returns the purpose of the cluster that a file has for itself, as for `ownCluster`. */
export function purposeOf(file: string): string {
  return `-${basename(file, '.test.ts')}`;
}

/**
 * Divides files into batches that each need a processor. Those that mostly wait share one, and the checkout's cluster.
 * @param keep whether that cluster stays up; all files that can use it then do
 */
export function planBatches(files: readonly string[], keep: boolean): Batch[] {
  const shared = files.filter((file) => runsOnAnyCluster(file) && (keep || !isIn(HEAVY, file)));
  const rank = (file: string) => [...ORDER, ''].findIndex((part) => isIn([part], file));
  const alone = files
    .filter((file) => !shared.includes(file))
    .sort((a, b) => rank(a) - rank(b))
    .map((file) => ({
      files: [file],
      cluster: isIn(STARTS_CLUSTER, file) ? undefined : purposeOf(file),
    }));
  return shared.length > 0 ? [{ files: shared, cluster: '' }, ...alone] : alone;
}
