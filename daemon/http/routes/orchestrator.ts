import * as z from 'zod';
import type { Handlers } from '../../../protocols/api/endpoint.ts';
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
} from '../../../protocols/api/mindos.ts';
import { type GeneralView, GeneralViewSchema } from '../../../protocols/api/operator.ts';
import { OPERATOR_API } from '../../../protocols/api/operator-api.ts';
import { type PageQuery, pageFields } from '../../../protocols/api/page.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { eventIdOf } from '../../../protocols/ids.ts';
import type { App, Routes } from '../app.ts';
import { assertRole, callerOf, recordedName } from '../auth/caller.ts';
import { type EndpointOptions, serveEndpoints } from './endpoints.ts';
import { announceNext } from './next-page.ts';

/** Endpoints of the operator API that the source documents name without `/v1`. */
const NAMED = {
  events: { ...OPERATOR_API.events, path: '/events' },
  tasks: { ...OPERATOR_API.tasks, path: '/tasks' },
  deadLetters: { ...OPERATOR_API.deadLetters, path: '/dlq' },
  locks: { ...OPERATOR_API.locks, path: '/locks' },
  sessions: { ...OPERATOR_API.sessions, path: '/sessions' },
  approvals: { ...OPERATOR_API.approvals, path: '/approvals' },
  runs: { ...OPERATOR_API.runs, path: '/runs' },
  schedule: { ...OPERATOR_API.schedule, path: '/schedule' },
} as const;

/** What the orchestrator's port needs. */
export interface OrchestratorApi extends Handlers<typeof NAMED>, EndpointOptions {
  /** Resolves once the decision is recorded. */
  distribute(request: DistributeRequest): Promise<DistributeResult>;
  status(): Promise<MindosStatus>;
  general(cluster: string, name: string): Promise<GeneralView | undefined>;
  /** Resolves once the status is recorded. */
  setGeneralStatus(cluster: string, name: string, status: GeneralStatus): Promise<void>;
  /** Returns the newest distributions and their total number. */
  distributions(query: PageQuery): Promise<Distributions & { readonly next?: string }>;
}

const RECENT = 10;
const GeneralParamsSchema = z.object({ cluster: z.string(), name: z.string() });

/** Routes of the orchestrator. */
export function orchestratorRoutes(api: OrchestratorApi): Routes {
  return (app) => {
    distributionRoutes(app, api);
    generalRoutes(app, api);
    serveEndpoints(app, NAMED, api, api);
  };
}

function distributionRoutes(app: App, api: OrchestratorApi): void {
  const distribute = {
    summary: 'Give an event to generals',
    body: DistributeRequestSchema,
    response: { 200: DistributeResultSchema },
  };
  app.post('/distribute', { schema: distribute, config: { access: 'operator', isFrequent: true } }, (request) => {
    // A whole event passes for a verified delivery, so it could contain an approval in anybody's name.
    if (request.body.event.specversion === '1.0') assertRole(callerOf(request), 'admin');
    return api.distribute(request.body);
  });
  const status = { summary: 'Generals and distributions of the org', response: { 200: MindosStatusSchema } };
  app.get('/status', { schema: status, config: { access: 'viewer' } }, () => api.status());
  const history = {
    summary: 'The newest distributions',
    querystring: z.object(pageFields(RECENT)),
    response: { 200: DistributionsSchema },
  };
  app.get('/distributions', { schema: history, config: { access: 'viewer' } }, async (request, reply) => {
    const { next, ...distributions } = await api.distributions(request.query);
    announceNext(reply, next);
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
    generalOf(api, params),
  );
  const change = {
    summary: 'Set whether a general takes work; every orchestrator obeys',
    params: GeneralParamsSchema,
    body: z.object({ status: GeneralStatusSchema }),
    response: { 200: GeneralViewSchema },
  };
  app.put('/generals/:cluster/:name/status', { schema: change, config: { access: 'operator' } }, async (request) => {
    const { params, body } = request;
    const { name, cluster } = await generalOf(api, params);
    await api.setGeneralStatus(cluster, name, body.status);
    await api.acted?.({
      name: 'setGeneralStatus',
      by: recordedName(callerOf(request)),
      request: { ...params, ...body },
      // The audit lists acts by event, and this one is about none.
      answer: { eventId: eventIdOf('general', `${cluster}-${name}`), subject: `${name}@${cluster}` },
    });
    return generalOf(api, params);
  });
}

async function generalOf(
  api: OrchestratorApi,
  { cluster, name }: z.infer<typeof GeneralParamsSchema>,
): Promise<GeneralView> {
  const general = await api.general(cluster, name);
  if (general === undefined) throw new MeshError('general-unknown', { cluster, general: name });
  return general;
}
