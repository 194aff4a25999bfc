import type { Handlers } from '#protocols/api/endpoint.ts';
import { OPERATOR_API } from '#protocols/api/operator-api.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { App, Routes } from '../app.ts';
import { type EndpointOptions, serveEndpoints } from './endpoints.ts';
import { type LiveApi, liveRoutes } from './live.ts';
import { type OperatorStreams, streamRoutes } from './operator-streams.ts';
import { type TrialApi, trialRoute } from './trial.ts';

/** Everything that an operator can request from a node. */
export type OperatorApi = Handlers<typeof OPERATOR_API> & OperatorStreams & LiveApi & TrialApi & EndpointOptions;

/**
 * The operator API: the same JSON on the operator's socket (no token) and on a role's port (token).
 * @param redact masks secrets in bodies of events. `unmasked` returns them as they were sent
 */
export function operatorRoutes(api: OperatorApi, redact: Redact | 'unmasked'): Routes {
  return (app) => {
    serveEndpoints(app, OPERATOR_API, api, api);
    explainByPathRoute(app, api);
    streamRoutes(app, api, redact);
    liveRoutes(api)(app);
    trialRoute(app, api);
  };
}

/** `/v1/explain/<id>`, so that each event has its own URL. */
function explainByPathRoute(app: App, api: OperatorApi): void {
  const { path, summary, access, request: params, response } = OPERATOR_API.explain;
  const schema = { summary, params, response: { 200: response } };
  app.get(`${path}/:id`, { schema, config: { access } }, (request) => api.explain(request.params.id));
}
