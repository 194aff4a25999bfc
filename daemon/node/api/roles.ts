import { randomUUID } from 'node:crypto';
import { addA2aInterface, buildAgentCard } from '#operator/agent-card.ts';
import { takesQuestions } from '#operator/asking/ask.ts';
import {
  type ApiEventContext,
  eventFromDistributeRequest,
  eventFromPayload,
  eventFromSource,
} from '#operator/events/api-event.ts';
import { buildProcessReply, chooseGeneral, eventFromProcessRequest } from '#operator/events/process.ts';
import type { Queries } from '#operator/queries.ts';
import { toDistributeResult } from '#operator/views/mindos-view.ts';
import { MeshError, restoreError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Aggregator } from '#roles/aggregator/aggregator.ts';
import { NORMALIZERS } from '#roles/aggregator/normalize.ts';
import type { General } from '#roles/general/general.ts';
import type { Orchestrator } from '#roles/orchestrator/orchestrator.ts';
import { withKnownName } from '#roles/replica/tables/repository-names.ts';
import type { AggregatorApi } from '../../web/http/routes/aggregator.ts';
import type { GeneralApi } from '../../web/http/routes/general.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import type { OrchestratorApi } from '../../web/http/routes/orchestrator.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';

interface OrchestratorApiParts {
  readonly config: Config;
  readonly orchestrator: Orchestrator;
  readonly queries: Queries;
  /** Handles the endpoints that both APIs have. */
  readonly operator: OperatorApi;
}

/** `ingest.ack` decides when an event is acknowledged to its sender. */
export function composeOrchestratorApi(
  core: Core,
  { orchestrator, queries, operator }: OrchestratorApiParts,
): OrchestratorApi {
  return {
    ...operator,
    distribute: async (request) => {
      const [reason] = core.pressure.now.closedFor;
      if (reason !== undefined) throw new MeshError('overloaded', { reason });
      const event = withKnownName(eventFromDistributeRequest(request, createEventContext(core)), core.store.tables);
      const decision = await orchestrator.distribute(event);
      await core.acknowledger.confirmAll();
      return toDistributeResult(decision, queries.nameOf);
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
    take: async (input) => {
      const event = eventFromSource(input, createEventContext(core));
      const outcome = await aggregator.admit({ status: 'event', event, mac: computeDigest([event.id]) }, 'gitlens');
      if (outcome.status === 'refused') throw restoreError(outcome.code, outcome.facts);
      return { eventId: event.id, isNew: outcome.status === 'accepted', truncated: event.data.truncated };
    },
  };
}

export function composeGeneralApi(core: Core, general: General): GeneralApi {
  return {
    card: (url, clientUrl) => {
      const card = buildAgentCard(core.card, url);
      return takesQuestions(core.card) ? addA2aInterface(card, clientUrl) : card;
    },
    process: async (request) => {
      const offered = core.card.generals.filter(({ retired }) => !retired).map(({ name }) => name);
      const name = chooseGeneral(request, offered);
      const context = createEventContext(core);
      const event = eventFromProcessRequest(request, context, (eventName, payload) =>
        eventFromPayload(eventName, payload, context, NORMALIZERS.github),
      );
      const startedAt = core.runtime.wall();
      const result = await general.process(name, event);
      return buildProcessReply(result, request, { startedAt, endedAt: core.runtime.wall() });
    },
  };
}

function createEventContext({ card, runtime, platform }: Core): ApiEventContext {
  return { org: card.org, now: runtime.wall(), unique: randomUUID(), addresses: platform.addresses };
}
