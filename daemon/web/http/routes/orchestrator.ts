import * as z from 'zod';
import type { Handlers } from '#protocols/api/endpoint.ts';
import {
  type DistributeRequest,
  DistributeRequestSchema,
  type DistributeResult,
  DistributeResultSchema,
  type Distributions,
  DistributionsSchema,
  type GeneralStatus,
  GeneralStatusSchema,
  type MindosStatus,
  MindosStatusSchema,
} from '#protocols/api/mindos.ts';
import { type GeneralView, GeneralViewSchema } from '#protocols/api/operator.ts';
import { OPERATOR_API } from '#protocols/api/operator-api.ts';
import { type PageQuery, pageFields } from '#protocols/api/page.ts';
import { MeshError } from '#protocols/errors.ts';
import { buildEventId } from '#protocols/ids.ts';
import type { App, Routes } from '../app.ts';
import { assertRole, formatActorName, requireCaller } from '../auth/caller.ts';
import { type EndpointOptions, serveEndpoints } from './endpoints.ts';
import { setNextPageHeaders } from './next-page.ts';

/** Endpoints of the operator API that are also served without `/v1`. */
const UNVERSIONED_ENDPOINTS = {
  events: { ...OPERATOR_API.events, path: '/events' },
  tasks: { ...OPERATOR_API.tasks, path: '/tasks' },
  deadLetters: { ...OPERATOR_API.deadLetters, path: '/dlq' },
  locks: { ...OPERATOR_API.locks, path: '/locks' },
  sessions: { ...OPERATOR_API.sessions, path: '/sessions' },
  approvals: { ...OPERATOR_API.approvals, path: '/approvals' },
  runs: { ...OPERATOR_API.runs, path: '/runs' },
  schedule: { ...OPERATOR_API.schedule, path: '/schedule' },
} as const;

/** The API behind the orchestrator's port. */
export interface OrchestratorApi extends Handlers<typeof UNVERSIONED_ENDPOINTS>, EndpointOptions {
  /** Resolves once the decision is recorded. */
  distribute(request: DistributeRequest): Promise<DistributeResult>;
  status(): Promise<MindosStatus>;
  general(cluster: string, name: string): Promise<GeneralView | undefined>;
  /** Resolves once the status is recorded. */
  setGeneralStatus(cluster: string, name: string, status: GeneralStatus): Promise<void>;
  /** Returns the newest distributions and their total number. */
  distributions(query: PageQuery): Promise<Distributions & { readonly next?: string }>;
}

const DEFAULT_DISTRIBUTIONS_LIMIT = 10;
const GeneralParamsSchema = z.object({ cluster: z.string(), name: z.string() });

export function orchestratorRoutes(api: OrchestratorApi): Routes {
  return (app) => {
    distributionRoutes(app, api);
    generalRoutes(app, api);
    serveEndpoints(app, UNVERSIONED_ENDPOINTS, api, api);
  };
}

function distributionRoutes(app: App, api: OrchestratorApi): void {
  const distribute = {
    summary: 'Submit an event and route it to generals',
    body: DistributeRequestSchema,
    response: { 200: DistributeResultSchema },
  };
  app.post('/distribute', { schema: distribute, config: { access: 'operator', isFrequent: true } }, (request) => {
    // A complete CloudEvent is treated as a verified delivery, so it could forge an approval in anybody's name.
    if (request.body.event.specversion === '1.0') assertRole(requireCaller(request), 'admin');
    return api.distribute(request.body);
  });
  const status = { summary: 'Generals of the org, and counts of routed events', response: { 200: MindosStatusSchema } };
  app.get('/status', { schema: status, config: { access: 'viewer' } }, () => api.status());
  const history = {
    summary: 'Latest distributions',
    querystring: z.object(pageFields(DEFAULT_DISTRIBUTIONS_LIMIT)),
    response: { 200: DistributionsSchema },
  };
  app.get('/distributions', { schema: history, config: { access: 'viewer' } }, async (request, reply) => {
    const { next, ...distributions } = await api.distributions(request.query);
    setNextPageHeaders(reply, next);
    return distributions;
  });
}

function generalRoutes(app: App, api: OrchestratorApi): void {
  const one = {
    summary: 'One general of one cluster',
    params: GeneralParamsSchema,
    response: { 200: GeneralViewSchema },
  };
  app.get('/generals/:cluster/:name', { schema: one, config: { access: 'viewer' } }, ({ params }) =>
    requireGeneral(api, params),
  );
  const change = {
    summary: 'Set whether a general accepts work; applies to all orchestrators',
    params: GeneralParamsSchema,
    body: z.object({ status: GeneralStatusSchema }),
    response: { 200: GeneralViewSchema },
  };
  app.put('/generals/:cluster/:name/status', { schema: change, config: { access: 'operator' } }, async (request) => {
    const { params, body } = request;
    const { name, cluster } = await requireGeneral(api, params);
    await api.setGeneralStatus(cluster, name, body.status);
    await api.onAction?.({
      name: 'setGeneralStatus',
      by: formatActorName(requireCaller(request)),
      request: { ...params, ...body },
      // The audit lists actions by event, and this one has none, so it gets a synthetic id.
      answer: { eventId: buildEventId('general', `${cluster}-${name}`), subject: `${name}@${cluster}` },
    });
    return requireGeneral(api, params);
  });
}

async function requireGeneral(
  api: OrchestratorApi,
  { cluster, name }: z.infer<typeof GeneralParamsSchema>,
): Promise<GeneralView> {
  const general = await api.general(cluster, name);
  if (general === undefined) throw new MeshError('general-unknown', { cluster, general: name });
  return general;
}
