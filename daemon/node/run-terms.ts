import type { RunSource } from '../../protocols/run.ts';
import { type RunTerms, runTermsFor } from '../../roles/general/context/run-terms.ts';
import type { ForgeAddresses } from '../../roles/ports/platform.ts';
import { homeCluster } from '../../roles/runs/home-cluster.ts';
import type { Config } from '../config/config.ts';
import type { Core } from './core.ts';

/** Tells generals which work of a repository goes to coding agents, and under which terms. */
export function composeRunTerms({ runs }: Pick<Config, 'runs'>, { siteUrl }: ForgeAddresses) {
  const site = { rules: runs, gitUrl: siteUrl };
  return (repository: string, source: RunSource): RunTerms | undefined => runTermsFor(repository, source, site);
}

/**
 * Tells generals which cluster runs the coding agents of a repository (E3). Without configured clusters, those that
 * have an orchestrator count.
 */
export function composeHomeClusters({ jobs }: Pick<Config, 'jobs'>, { card, roster }: Pick<Core, 'card' | 'roster'>) {
  return (repository: string): string => {
    const cards = roster.members().map(({ presence }) => presence.card);
    const led = cards.filter(({ org, roles }) => org === card.org && roles.includes('orchestrator'));
    const clusters = jobs.clusters.length > 0 ? jobs.clusters : led.map(({ cluster }) => cluster);
    return homeCluster(repository, clusters, jobs.homes) ?? card.cluster;
  };
}
