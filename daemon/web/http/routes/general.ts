import {
  type AgentCard,
  AgentCardSchema,
  type ProcessReply,
  ProcessReplySchema,
  type ProcessRequest,
  ProcessRequestSchema,
} from '../../../../protocols/api/mindos.ts';
import type { Routes } from '../app.ts';

/** The API behind the general's port. */
export interface GeneralApi {
  /** Processes an event at once and resolves with the result. @throws MeshError `general-not-here`, `queue-full` */
  process(request: ProcessRequest): Promise<ProcessReply>;
  /** @param url the URL at which this node was reached */
  card(url: string): AgentCard;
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
    const card = {
      summary: 'Names and specialisations of this node’s generals, as an A2A agent card',
      response: { 200: AgentCardSchema },
    };
    app.get('/.well-known/agent-card.json', { schema: card, config: { access: 'viewer' } }, (request) =>
      api.card(`${request.protocol}://${request.host}`),
    );
  };
}
