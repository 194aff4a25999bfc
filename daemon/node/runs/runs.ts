import { randomBytes } from 'node:crypto';
import { RunController } from '#agents/runs/controller/controller.ts';
import { RunDriver } from '#agents/runs/controller/driver.ts';
import { replicateArtifacts } from '#agents/runs/controller/replicate-artifacts.ts';
import { RosterLeadership } from '#agents/runs/controller/roster-leadership.ts';
import { RunLeadership } from '#agents/runs/controller/run-leadership.ts';
import type { LentCodes } from '#roles/border/lent-codes.ts';
import type { Accounts } from '#roles/models/accounts.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { composeHostCheck, type HostCheck } from './host-check.ts';
import { composeRunHostQueries, type RunHostQueries } from './host-queries.ts';
import { composeJobHost } from './job-host.ts';
import { composeJobSpecs, composeRunRenderer } from './job-spec.ts';
import { composeKube, composeRunResourceSync } from './kube.ts';
import { composeLentRuns } from './lent-runs.ts';
import { composeModelGateway } from './model-gateway.ts';

export interface Runs {
  readonly queries: RunHostQueries;
  readonly steps: readonly LifecycleStep[];
  readonly checkHost: HostCheck;
  /** URL of the model gateway for agents; undefined if there is none. */
  readonly gatewayUrl: () => string | undefined;
}

/** Builds an orchestrator's part in runs: admits them, starts their jobs, and serves models to their agents. */
export async function composeRuns(
  config: Config,
  core: Core,
  { accounts, codes }: { readonly accounts: Accounts; readonly codes: LentCodes },
): Promise<Runs> {
  const { card: self, replica: journal, store, roster, runtime, isReady, blobs, redact, secrets } = core;
  const { platform, orgSettings } = core;
  const { tables } = store;
  const kube = await composeKube(config, core);
  const lent = composeLentRuns(core, codes);
  const gateway = await composeModelGateway(config, core, accounts, lent);
  const host = await composeJobHost(config, { core, kube, hasModels: gateway !== undefined });
  const gatewayUrl = () => gateway?.url ?? '';
  const leadership = kube?.leadership ?? new RosterLeadership({ self }, { roster });
  const runLeadership = new RunLeadership({ self }, { leadership, tables, roster, runtime, isReady });
  const controller = new RunController({ self }, { leadership: runLeadership, journal, tables, runtime });
  const driver = new RunDriver(
    { self, keepMs: config.jobs.ttl },
    {
      leadership: runLeadership,
      journal,
      tables,
      runtime,
      blobs,
      jobs: host.jobs,
      redact,
      seal: lent.seal,
      mayAppend: (record) => journal.mayAppend(record),
      prepare: composeJobSpecs(config, { platform, orgSettings, gatewayUrl, lent }),
      secret: () => secrets.learn(randomBytes(32).toString('base64url')),
    },
  );
  replicateArtifacts(self.cluster, { journal, tables, blobs, runtime });
  const resourceSync = kube && composeRunResourceSync(kube, core, runLeadership);
  const render = composeRunRenderer(config, { platform, orgSettings, gatewayUrl });
  const queries = composeRunHostQueries({ core, host, redact, kube, render });
  const steps = [
    ...(gateway ? [{ name: 'model gateway', start: () => gateway.start(), stop: () => gateway.stop() }] : []),
    ...host.steps,
    { name: 'runs', start: () => controller.start(), stop: () => controller.stop() },
    { name: 'jobs of runs', start: () => driver.start(), stop: () => driver.stop() },
    ...(resourceSync
      ? [{ name: 'board of runs', start: () => resourceSync.start(), stop: () => resourceSync.stop() }]
      : []),
  ];
  return {
    queries,
    steps,
    gatewayUrl: () => gateway?.url,
    checkHost: composeHostCheck(config, core, host),
  };
}
