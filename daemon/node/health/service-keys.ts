import type { RefusedKey } from '#operator/health/concerns/concern.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { Platform } from '#roles/ports/forge/platform.ts';
import { fetchModelIds } from '../../adapters/model/fetch-models.ts';
import type { Config } from '../config/config.ts';
import type { KeyState, Secret } from '../config/secret.ts';
import type { Core } from '../core.ts';
import { listConfiguredProviders } from '../models/model-plan.ts';

interface ServiceKey {
  readonly about: RefusedKey['about'];
  readonly service: string;
  readonly secret: Secret;
  /** A free request. The client records the response in the secret's state. */
  readonly probe: () => Promise<unknown>;
  /** Time between two probes of one value. Infinite if an accepted probe proves nothing. */
  readonly everyMs: (state: KeyState) => number;
}

/** A refusal may end without a new key: a clock is corrected, or single sign-on is authorised. */
const REFUSED_PROBE_INTERVAL_MS = 30_000;

/** Probes this node's keys when they are new, so that a wrong one is detected before the first task needs it. */
export class ServiceKeys {
  readonly #keys: readonly ServiceKey[];
  readonly #now: () => number;
  readonly #probedAt = new WeakMap<KeyState, number>();

  constructor(config: Config, core: Pick<Core, 'platform' | 'runtime'>) {
    this.#keys = [...listModelKeys(config), ...listForgeKeys(config, core)];
    this.#now = core.runtime.monotonic;
  }

  /** Starts the probes that are due. */
  probe(): void {
    for (const { secret, probe, everyMs } of this.#keys) {
      const last = this.#probedAt.get(secret.state);
      if (last !== undefined && this.#now() - last < everyMs(secret.state)) continue;
      this.#probedAt.set(secret.state, this.#now());
      // An outage does not invalidate the key, and has its own concern.
      probe().catch(() => {});
    }
  }

  refused(): RefusedKey[] {
    return this.#keys.flatMap(({ about, service, secret: { state, origin } }) =>
      state.refusal === undefined ? [] : [{ about, service, origin, refusal: state.refusal }],
    );
  }

  /** Returns the repositories whose check runs GitHub refuses to list. */
  listUnreadableChecks(): string[] {
    return this.#keys.flatMap(({ secret }) => [...(secret.state.checkRefusals?.keys() ?? [])]);
  }
}

function listModelKeys({ model, node, runs }: Config): ServiceKey[] {
  const callsModels = node.roles.includes('general') || (node.roles.includes('orchestrator') && runs.length > 0);
  return (callsModels ? listConfiguredProviders(model) : []).flatMap((provider): ServiceKey[] => {
    const { name, apiKey: secret } = provider;
    const probe = () => fetchModelIds(provider, name);
    const service = `the model provider ${name}`;
    return secret ? [{ about: 'model', service, secret, probe, everyMs: () => Number.POSITIVE_INFINITY }] : [];
  });
}

function listForgeKeys({ github, gitea }: Config, { platform }: Pick<Core, 'platform'>): ServiceKey[] {
  return [
    ...describeForgeKey('github', github.app?.privateKey ?? github.token, platform.github),
    ...[...platform.others.values()].flatMap((other) => describeForgeKey('gitea', gitea.token, other)),
  ];
}

function describeForgeKey(
  about: ServiceKey['about'],
  secret: Secret | undefined,
  { name, client }: Platform,
): ServiceKey[] {
  if (secret === undefined || client === undefined) return [];
  const probe = () => client.probe();
  const everyMs = ({ refusal }: KeyState) => (refusal === undefined ? HOUR_MS : REFUSED_PROBE_INTERVAL_MS);
  return [{ about, service: name, secret, probe, everyMs }];
}
