import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { AgentCard, type Message, Task, TaskArtifactUpdateEvent, TaskStatusUpdateEvent } from '@a2a-js/sdk';
import {
  AgentEvent,
  type AgentExecutor,
  DefaultRequestHandler,
  InMemoryTaskStore,
  JsonRpcTransportHandler,
  ServerCallContext,
} from '@a2a-js/sdk/server';

/** How a task ends, in the JSON form of the protocol. Parts are an artifact if it completes, else the status message. */
export interface Ending {
  readonly state?: string;
  readonly parts: readonly object[];
}

/** Stands for a proxy. It is called after the agent has handled a request, and returns true if it has responded. */
export type Intercept = (method: string, response: ServerResponse) => boolean;

/** Serves an agent with the official SDK. Its card names an address that nobody may call. */
export async function startA2aAgent(work: (message: Message) => Promise<Ending>, intercept?: Intercept) {
  const seen = { messages: [] as Message[], cancelled: [] as string[], methods: [] as string[] };
  const status = (taskId: string, contextId: string, value: object) =>
    AgentEvent.statusUpdate(TaskStatusUpdateEvent.fromJSON({ taskId, contextId, status: value }));
  const contexts = new Map<string, string>();
  const executor: AgentExecutor = {
    execute: async ({ taskId, contextId, userMessage }, bus) => {
      seen.messages.push(userMessage);
      contexts.set(taskId, contextId);
      bus.publish(AgentEvent.task(Task.fromJSON({ id: taskId, contextId, status: { state: 'TASK_STATE_WORKING' } })));
      const { state, parts } = await work(userMessage);
      const artifact = TaskArtifactUpdateEvent.fromJSON({
        taskId,
        contextId,
        artifact: { artifactId: 'answer', parts },
      });
      if (state === undefined) bus.publish(AgentEvent.artifactUpdate(artifact));
      const message = state && { messageId: 'status', role: 'ROLE_AGENT', parts };
      bus.publish(status(taskId, contextId, { state: state ?? 'TASK_STATE_COMPLETED', message }));
      bus.finished();
    },
    cancelTask: async (taskId, bus) => {
      seen.cancelled.push(taskId);
      bus.publish(status(taskId, contexts.get(taskId) ?? '', { state: 'TASK_STATE_CANCELED' }));
      bus.finished();
    },
  };
  const supportedInterfaces = [{ url: 'http://127.0.0.1:1/rpc', protocolBinding: 'JSONRPC', protocolVersion: '1.0' }];
  const card = AgentCard.fromJSON({ name: 'agent', version: '1', capabilities: {}, supportedInterfaces });
  const rpc = new JsonRpcTransportHandler(new DefaultRequestHandler(card, new InMemoryTaskStore(), executor));
  const server = createServer(async (request, response) => {
    const call = request.method === 'POST' ? JSON.parse(await text(request)) : undefined;
    if (call !== undefined) seen.methods.push(call.method);
    const body = call
      ? await rpc.handle(call, new ServerCallContext({ requestedVersion: '1.0' }))
      : AgentCard.toJSON(card);
    if (intercept?.(call?.method, response)) return;
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const close = () => void server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, ...seen, close };
}
