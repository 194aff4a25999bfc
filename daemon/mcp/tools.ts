import { McpServer } from '@modelcontextprotocol/server';
import * as z from 'zod';
import { type Page, type PageQuery, pageFields } from '../../protocols/api/page.ts';
import { asMeshError } from '../../protocols/errors.ts';
import { KindSchema } from '../../protocols/event.ts';

/** What the tools ask, of this node or of a daemon elsewhere. */
export interface Asked {
  peers(query: Record<never, never>): Promise<unknown>;
  routes(): Promise<unknown>;
  events(query: PageQuery & z.output<typeof EventsShape>): Promise<Page<unknown>>;
  explain(id: string): Promise<unknown>;
  runs(query: PageQuery & { readonly all: boolean }): Promise<Page<unknown>>;
  approvals(query: PageQuery): Promise<Page<unknown>>;
  schedule(task: z.output<typeof TaskShape>): Promise<unknown>;
}

const EventsShape = z.object({
  kind: KindSchema.optional(),
  repository: z.string().optional().describe('owner/name'),
  state: z.string().optional().describe('For example running, done, dead.'),
});

const TaskShape = z.object({
  org: z.string(),
  task: z.string().describe('The first line is the title.'),
  repository: z.string().optional().describe('owner/name'),
  labels: z.array(z.string()).optional(),
});

const paged = {
  limit: z.int().min(1).max(1_000).default(50).describe('Most results.'),
  cursor: pageFields().cursor.describe('Continues a list that said that there is more.'),
};

/** A server for one connection, with the questions that a project manager's agent asks. */
export function meshServer(asked: Asked, version: string): McpServer {
  const server = new McpServer({ name: 'mindmesh', version }, { capabilities: { tools: {} } });
  const reads = { readOnlyHint: true };
  server.registerTool(
    'peers',
    { description: 'Nodes of the mesh: roles, state, load.', inputSchema: z.object({}), annotations: reads },
    () => told(asked.peers({})),
  );
  server.registerTool(
    'routes',
    { description: 'Which generals get which events.', inputSchema: z.object({}), annotations: reads },
    () => told(asked.routes()),
  );
  server.registerTool(
    'events',
    {
      description: 'What came in, newest first, with its state.',
      inputSchema: EventsShape.extend(paged),
      annotations: reads,
    },
    (query) => told(asked.events(query), pageTexts),
  );
  server.registerTool(
    'explain',
    {
      description: 'Where an event went, why, and what came of it.',
      inputSchema: z.object({ id: z.string().describe('Id of an event, or its end.') }),
      annotations: reads,
    },
    ({ id }) => told(asked.explain(id)),
  );
  server.registerTool(
    'runs',
    {
      description: 'Coding agents and their progress.',
      inputSchema: z.object({ ...paged, all: z.boolean().default(false).describe('Also those that have ended.') }),
      annotations: reads,
    },
    (query) => told(asked.runs(query), pageTexts),
  );
  server.registerTool(
    'approvals',
    {
      description: 'Texts that wait for a person. Only people approve them.',
      inputSchema: z.object(paged),
      annotations: reads,
    },
    (query) => told(asked.approvals(query), pageTexts),
  );
  server.registerTool(
    'schedule',
    {
      description: 'Have a coding agent of an org do a task. `explain` shows its progress.',
      inputSchema: TaskShape,
      annotations: { destructiveHint: false, idempotentHint: false },
    },
    (request) => told(asked.schedule(request)),
  );
  return server;
}

/** A refusal is an answer too: the model reads it, with what to do. */
async function told<T>(answer: Promise<T>, textsOf = (value: T) => [JSON.stringify(value)]) {
  try {
    return { content: textsOf(await answer).map((text) => ({ type: 'text' as const, text })) };
  } catch (error) {
    const { message, fix } = asMeshError(error);
    return { content: [{ type: 'text' as const, text: `${message}. ${fix}` }], isError: true };
  }
}

/** The first text is the list alone, whether it was cut or not. */
function pageTexts({ items, next }: Page<unknown>): string[] {
  const more = `There are more. For the next page, call again with the same arguments and this cursor: ${next}`;
  return [JSON.stringify(items), ...(next === undefined ? [] : [more])];
}
