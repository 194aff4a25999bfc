import {
  LIVE_PATH,
  type LiveMessage,
  LiveMessageSchema,
  type LiveQuery,
  LiveQuerySchema,
} from '#protocols/api/live.ts';
import type { Routes } from '../app.ts';
import { EventStreams } from './event-stream.ts';
import { LiveSockets } from './live-sockets.ts';
import { matchesEventFilter, type StreamFilters } from './operator-streams.ts';

export interface LiveApi extends StreamFilters {
  /** Calls back with each message after `after`, or from now on. The returned function unsubscribes. */
  follow(after: string | undefined, listener: (message: LiveMessage) => void): () => void;
}

/** The live stream. Browsers read it as a WebSocket, because they allow only six other requests to one origin. */
export function liveRoutes(api: LiveApi): Routes {
  return (app) => {
    const streams = new EventStreams(LiveMessageSchema, app.redact);
    const sockets = new LiveSockets(app.redact);
    app.addHook('preClose', async () => {
      streams.end();
      sockets.end();
    });
    const schema = {
      summary: 'Stream live updates of the mesh, as server-sent events or over a WebSocket',
      querystring: LiveQuerySchema,
    };
    app.get(LIVE_PATH, { schema, config: { access: 'viewer' } }, async (request, reply) => {
      const query = (await api.resolveNames?.(request.query)) ?? request.query;
      const last = request.headers['last-event-id'];
      const after = typeof last === 'string' ? last : query.after;
      const follow = (send: (message: LiveMessage) => void) =>
        api.follow(after, (message) => {
          if (matchesQuery(message, query)) send(message);
        });
      const upgraded = app.upgrades.take('websocket', request, reply);
      if (upgraded !== undefined) {
        await sockets.open(request.raw, upgraded, follow);
      } else {
        reply.hijack();
        streams.open(reply.raw, (send) => follow((message) => send(message.id, message)));
      }
    });
  };
}

function matchesQuery(message: LiveMessage, query: LiveQuery): boolean {
  if (message.type === 'gap') return true;
  if (query.types !== undefined && !query.types.includes(message.type)) return false;
  return message.type !== 'event' || matchesEventFilter(message.event, query);
}
