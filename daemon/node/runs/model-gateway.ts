import { networkInterfaces } from 'node:os';
import type { Accounts } from '#roles/models/accounts.ts';
import { findRunByToken } from '#roles/replica/queries/open-runs.ts';
import { resolveProxy } from '../../adapters/network/process-wide.ts';
import type { ProxyRelay } from '../../adapters/network/relay.ts';
import { getProcessNetwork } from '../../adapters/network/settings.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { listConfiguredProviders } from '../models/model-plan.ts';
import { composeGitTokens } from './git-tokens.ts';
import { usesKubernetes } from './kube.ts';
import type { LentRuns } from './lent-runs.ts';

export interface RunningGateway {
  /** URL for agents; undefined until started. */
  readonly url: string | undefined;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Undefined, with no module loaded, if no model is configured or no coding agent may run. */
export async function composeModelGateway(
  config: Config,
  core: Core,
  accounts: Accounts,
  lent: LentRuns,
): Promise<RunningGateway | undefined> {
  const offered = listConfiguredProviders(config.model);
  if (offered.length === 0 || config.jobs.host === 'off') return undefined;
  const { GovernedRunModels } = await import('#roles/models/run-models.ts');
  const { ProviderWire } = await import('../../adapters/model/provider-wire.ts');
  const { ModelGateway } = await import('../../web/http/gateway/model-gateway.ts');
  const { checkClone } = await import('#agents/runs/hidden-files.ts');
  const { store, runtime, metrics } = core;
  const parts = {
    accounts,
    wire: new ProviderWire(offered),
    tables: store.tables,
    meter: metrics,
    tracer: runtime.tracer,
  };
  const models = new GovernedRunModels({ models: offered.flatMap((provider) => provider.models) }, parts);
  // Pods cannot reach loopback of this node.
  const isRemote = usesKubernetes(config.jobs);
  const { port, url } = config.jobs.gateway;
  const gitToken = composeGitTokens(core, lent);
  const relay = await composeRelay(isRemote, core);
  const server = new ModelGateway(
    { host: isRemote ? '0.0.0.0' : '127.0.0.1', port },
    { models, gitToken, checkClone, log: runtime.log, relay },
  );
  return {
    get url() {
      return isRemote ? (url ?? server.url?.replace('127.0.0.1', findOwnAddress())) : server.url;
    },
    start: () => server.start(),
    stop: () => server.stop(),
  };
}

/** Undefined if agents can use the node's proxy themselves, or there is none. */
async function composeRelay(isRemote: boolean, { store, runtime }: Core): Promise<ProxyRelay | undefined> {
  const { needsRelay } = await import('./job-network.ts');
  if (!needsRelay(getProcessNetwork().proxies['https:'], isRemote)) return undefined;
  const { ProxyRelay } = await import('../../adapters/network/relay.ts');
  return new ProxyRelay({ admit: (token) => findRunByToken(token, store.tables), resolveProxy, log: runtime.log });
}

/** This Pod's or machine's address on its network. */
export function findOwnAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? '127.0.0.1';
}
