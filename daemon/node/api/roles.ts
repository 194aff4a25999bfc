import { randomUUID } from 'node:crypto';
import { errorOf, MeshError } from '../../../protocols/errors.ts';
import { digestOf } from '../../../protocols/ids.ts';
import type { Aggregator } from '../../../roles/aggregator/aggregator.ts';
import { NORMALIZERS } from '../../../roles/aggregator/normalize.ts';
import type { General } from '../../../roles/general/general.ts';
import { agentCard } from '../../../roles/operator/agent-card.ts';
import {
  eventOfDistribute,
  eventOfPayload,
  eventOfSource,
  type GivenContext,
} from '../../../roles/operator/events/given-event.ts';
import { chooseGeneral, eventOfProcess, processReply } from '../../../roles/operator/events/process.ts';
import { distributeResult } from '../../../roles/operator/mindos-view.ts';
import type { Queries } from '../../../roles/operator/queries.ts';
import type { Orchestrator } from '../../../roles/orchestrator/orchestrator.ts';
import { withKnownName } from '../../../roles/replica/tables/repository-names.ts';
import type { Config } from '../../config/config.ts';
import type { AggregatorApi } from '../../http/routes/aggregator.ts';
import type { GeneralApi } from '../../http/routes/general.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';
import type { OrchestratorApi } from '../../http/routes/orchestrator.ts';
import type { Core } from '../core.ts';

/** Longest time that a sender waits until another node has the event (I1). */
const COPY_DEADLINE_MS = 5_000;

interface OrchestratorApiParts {
  readonly config: Config;
  readonly orchestrator: Orchestrator;
  readonly queries: Queries;
  /** Answers the endpoints that both APIs have. */
  readonly operator: OperatorApi;
}

/** `ingest.ack` decides when the sender of an event gets its answer. */
export function composeOrchestratorApi(
  core: Core,
  { config, orchestrator, queries, operator }: OrchestratorApiParts,
): OrchestratorApi {
  return {
    ...operator,
    distribute: async (request) => {
      const [reason] = core.pressure.now.closedFor;
      if (reason !== undefined) throw new MeshError('overloaded', { reason });
      const event = withKnownName(eventOfDistribute(request, contextOf(core)), core.store.tables);
      const decision = await orchestrator.distribute(event);
      if (config.ingest.ack === 'peer' && !(await core.logSync.handedOn(COPY_DEADLINE_MS))) {
        throw new MeshError('copy-missing', { ms: COPY_DEADLINE_MS });
      }
      return distributeResult(decision, queries.nameOf);
    },
    status: () => queries.mindosStatus(),
    general: async (cluster, name) => queries.general(cluster, name),
    setGeneralStatus: (cluster, name, status) => orchestrator.setGeneralStatus(cluster, name, status),
    distributions: (query) => queries.distributions(query),
  };
}

export function composeAggregatorApi(core: Core, aggregator: Aggregator): AggregatorApi {
  return {
    stats: () => aggregator.stats(),
    take: async (given) => {
      const event = eventOfSource(given, contextOf(core));
      const outcome = await aggregator.admit({ status: 'event', event, mac: digestOf([event.id]) }, 'gitlens');
      if (outcome.status === 'refused') throw errorOf(outcome.code, outcome.facts);
      return { eventId: event.id, isNew: outcome.status === 'accepted', truncated: event.data.truncated };
    },
  };
}

export function composeGeneralApi(core: Core, general: General): GeneralApi {
  const offered = core.card.generals.map(({ name }) => name);
  return {
    card: (url) => agentCard(core.card, url),
    process: async (request) => {
      const name = chooseGeneral(request, offered);
      const context = contextOf(core);
      const event = eventOfProcess(request, context, (called, payload) =>
        eventOfPayload(called, payload, context, NORMALIZERS.github),
      );
      const startedAt = core.runtime.wall();
      const result = await general.process(name, event);
      return processReply(result, request, { startedAt, endedAt: core.runtime.wall() });
    },
  };
}

function contextOf({ card, runtime, platform }: Core): GivenContext {
  return { org: card.org, now: runtime.wall(), unique: randomUUID(), addresses: platform.addresses };
}
