import type { RunSource } from '../../protocols/work/run.ts';
import { type RunTerms, resolveRunTerms } from '../../roles/general/context/run-terms.ts';
import type { Platforms } from '../../roles/ports/forge/platform.ts';
import { chooseHomeCluster } from '../../roles/runs/home-cluster.ts';
import type { Config } from '../config/config.ts';
import type { Core } from './core.ts';

/** Returns a lookup of which work of a repository goes to coding agents, and under which terms. */
export function composeRunTerms({ runs }: Pick<Config, 'runs'>, { of }: Platforms) {
  return (repository: string, source: RunSource): RunTerms | undefined =>
    resolveRunTerms(repository, source, { rules: runs, gitUrl: of(repository).addresses.siteUrl });
}

/**
 * Returns a lookup of the cluster that runs the coding agents of a repository (E3). Without configured clusters, those
 * that have an orchestrator count.
 */
export function composeHomeClusters({ jobs }: Pick<Config, 'jobs'>, { card, roster }: Pick<Core, 'card' | 'roster'>) {
  return (repository: string): string => {
    const cards = roster.members().map(({ presence }) => presence.card);
    const orchestrators = cards.filter(({ org, roles }) => org === card.org && roles.includes('orchestrator'));
    const clusters = jobs.clusters.length > 0 ? jobs.clusters : orchestrators.map(({ cluster }) => cluster);
    return chooseHomeCluster(repository, clusters, jobs.homes) ?? card.cluster;
  };
}
