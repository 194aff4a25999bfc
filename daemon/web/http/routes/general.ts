import {
  type ProcessReply,
  ProcessReplySchema,
  type ProcessRequest,
  ProcessRequestSchema,
} from '#protocols/api/mindos.ts';
import type { Routes } from '../app.ts';
import { type CardApi, cardRoute } from './a2a.ts';

/** The API behind the general's port. */
export interface GeneralApi extends CardApi {
  /** Processes an event at once and resolves with the result. @throws MeshError `general-not-here`, `queue-full` */
  process(request: ProcessRequest): Promise<ProcessReply>;
}

export function generalRoutes(api: GeneralApi): Routes {
  return (app) => {
    const process = {
      summary: 'Process an event with a general immediately',
      body: ProcessRequestSchema,
      response: { 200: ProcessReplySchema },
    };
    app.post('/process', { schema: process, config: { access: 'operator', isFrequent: true } }, (request) =>
      api.process(request.body),
    );
    cardRoute(api)(app);
  };
}
