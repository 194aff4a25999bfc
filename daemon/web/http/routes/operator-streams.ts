import { Readable } from 'node:stream';
import type * as z from 'zod';
import type { NamingFields } from '#protocols/api/naming-fields.ts';
import { type EventLine, EventLineSchema, EventsQuerySchema, ExplainQuerySchema } from '#protocols/api/operator.ts';
import { STREAM_PATHS } from '#protocols/api/operator-api.ts';
import { type ConversationLine, ConversationLineSchema, ConversationsQuerySchema } from '#protocols/api/people.ts';
import {
  type RunLogsQuery,
  RunLogsQuerySchema,
  type RunOutputQuery,
  RunOutputQuerySchema,
} from '#protocols/api/run.ts';
import { belongsToRepository } from '#protocols/repositories/subject-name.ts';
import { isListedAsKind } from '#protocols/work/thread-command.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { findMasks } from '#roles/text/secrets/redact.ts';
import type { App } from '../app.ts';
import { EventStreams, NO_BUFFERING_HEADERS } from './event-stream.ts';

export interface StreamFilters {
  /** Replaces URLs and short names in a filter with canonical names. If absent, they are compared literally. */
  resolveNames?<Filter extends NamingFields>(filter: Filter): Promise<Filter>;
}

/** Responses of the operator API that are not JSON documents. */
export interface OperatorStreams extends StreamFilters {
  /** Calls back with each new event and each event whose state changes; the returned function unsubscribes. */
  onEvent(listener: (line: EventLine) => void): () => void;
  /** Calls back with each conversation that starts or changes its state; the returned function unsubscribes. */
  onConversation(listener: (line: ConversationLine) => void): () => void;
  /**
   * Returns the body of an event as its sender posted it, from whichever node has it.
   * @throws MeshError `not-found`, also for an event whose record holds the whole body; `blob-missing`
   */
  eventBody(id: string): Promise<Uint8Array>;
  /** Output of a run's job, line by line. @throws MeshError `not-found`, `run-elsewhere` */
  runLogs(query: RunLogsQuery, signal: AbortSignal): Promise<AsyncIterable<string>>;
  /** The stored output of a finished run. @throws MeshError `not-found`, `blob-missing` */
  runOutput(query: RunOutputQuery): Promise<Uint8Array>;
}

/** Lists the masks in the body. */
const MASKED_HEADER = 'x-mindmesh-masked';

const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

const VIEWER = { access: 'viewer' } as const;

export function streamRoutes(app: App, api: OperatorStreams, redact: Redact | 'unmasked'): void {
  tailRoutes(app, api);
  eventBodyRoute(app, api, redact);
  runLogsRoute(app, api);
  runOutputRoute(app, api);
}

function tailRoutes(app: App, api: OperatorStreams): void {
  const eventStreams = new EventStreams(EventLineSchema, app.redact);
  const conversationStreams = new EventStreams(ConversationLineSchema, app.redact);
  app.addHook('preClose', async () => {
    eventStreams.end();
    conversationStreams.end();
  });
  const events = { summary: 'Stream new and changed events (server-sent events)', querystring: EventsQuerySchema };
  app.get(STREAM_PATHS.eventsTail, { schema: events, config: VIEWER }, async (request, reply) => {
    const query = (await api.resolveNames?.(request.query)) ?? request.query;
    reply.hijack();
    eventStreams.open(reply.raw, (send) =>
      api.onEvent((line) => {
        if (matchesEventFilter(line, query)) send(line.eventId, line);
      }),
    );
  });
  const conversations = {
    summary: 'Stream new and changed conversations (server-sent events)',
    querystring: ConversationsQuerySchema,
  };
  app.get(STREAM_PATHS.conversationsTail, { schema: conversations, config: VIEWER }, async (request, reply) => {
    const query = (await api.resolveNames?.(request.query)) ?? request.query;
    reply.hijack();
    conversationStreams.open(reply.raw, (send) =>
      api.onConversation((line) => {
        if (matchesConversationFilter(line, query)) send(line.id, line);
      }),
    );
  });
}

export function matchesEventFilter(
  line: EventLine,
  {
    kind,
    repository,
    subject,
    state,
  }: Pick<z.output<typeof EventsQuerySchema>, 'kind' | 'repository' | 'subject' | 'state'>,
): boolean {
  return (
    (kind === undefined || isListedAsKind(line, kind)) &&
    (repository === undefined || matchesRepository(line, repository)) &&
    (subject === undefined || line.subject.toLowerCase() === subject.toLowerCase()) &&
    (state === undefined || line.state === state)
  );
}

function matchesConversationFilter(
  line: ConversationLine,
  { status, repository }: z.output<typeof ConversationsQuerySchema>,
): boolean {
  return (
    (status === undefined || line.status === status) &&
    (repository === undefined || matchesRepository({ ...line, subject: line.id }, repository))
  );
}

function matchesRepository(line: Pick<EventLine, 'repository' | 'subject'>, name: string): boolean {
  const lowerCase = { repository: line.repository.toLowerCase(), subject: line.subject.toLowerCase() };
  return belongsToRepository(lowerCase, name.toLowerCase());
}

function eventBodyRoute(app: App, api: OperatorStreams, redact: Redact | 'unmasked'): void {
  const schema = {
    summary: 'Full body of an event that was truncated in its record',
    querystring: ExplainQuerySchema,
  };
  app.get(STREAM_PATHS.eventBody, { schema, config: VIEWER }, async ({ query }, reply) => {
    const body = await api.eventBody(query.id);
    reply.type('application/json');
    if (redact !== 'unmasked') {
      const { text, masks } = maskBody(body, redact);
      return reply.header(MASKED_HEADER, masks.join(', ')).send(text);
    }
    return reply.send(Buffer.from(body.buffer, body.byteOffset, body.byteLength));
  });
}

function runLogsRoute(app: App, api: OperatorStreams): void {
  const schema = {
    summary: 'Output of a run’s job; with `follow`, streams until the run ends',
    querystring: RunLogsQuerySchema,
  };
  const readers = new Set<AbortController>();
  app.addHook('preClose', async () => {
    for (const reader of readers) reader.abort();
  });
  app.get(STREAM_PATHS.runLogs, { schema, config: VIEWER }, async ({ query }, reply) => {
    const reader = new AbortController();
    readers.add(reader);
    reply.raw.once('close', () => {
      readers.delete(reader);
      reader.abort();
    });
    const lines = withLineFeeds(await api.runLogs(query, reader.signal));
    reply.headers(NO_BUFFERING_HEADERS);
    return reply.type('text/plain; charset=utf-8').send(Readable.from(lines, { objectMode: false }));
  });
}

async function* withLineFeeds(lines: AsyncIterable<string>): AsyncGenerator<string> {
  for await (const line of lines) yield `${line}\n`;
}

function runOutputRoute(app: App, api: OperatorStreams): void {
  const schema = {
    summary: 'Stored output of a run: the tail, the full output, or the changes',
    querystring: RunOutputQuerySchema,
  };
  app.get(STREAM_PATHS.runOutput, { schema, config: VIEWER }, async ({ query }, reply) => {
    const output = await api.runOutput(query);
    return reply.type('text/plain; charset=utf-8').send(Buffer.from(output));
  });
}

/** The body of an event for clients outside this machine: the same JSON without secrets. */
interface MaskedBody {
  readonly text: string;
  /** The texts that replace secrets, e.g. `[a GitHub token]`. */
  readonly masks: readonly string[];
}

/** Changes only strings that contain secrets. The rest is not parsed, because ids may exceed the safe integer range. */
function maskBody(body: Uint8Array, redact: Redact): MaskedBody {
  const text = Buffer.from(body)
    .toString()
    .replace(JSON_STRING, (literal) => {
      const value: string = JSON.parse(literal);
      const masked = redact(value);
      return masked === value ? literal : JSON.stringify(masked);
    });
  return { text, masks: findMasks(text) };
}
