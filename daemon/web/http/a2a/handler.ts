import { setTimeout as delay } from 'node:timers/promises';
import { AgentCard, type SendMessageRequest, type Task } from '@a2a-js/sdk';
import { LegacyJsonRpcTransportHandler } from '@a2a-js/sdk/compat/v0_3/server';
import {
  A2AError,
  PushNotificationNotSupportedError,
  RequestMalformedError,
  TaskNotCancelableError,
  TaskNotFoundError,
  toJsonRpcError,
  UnsupportedOperationError,
  VersionNotSupportedError,
} from '@a2a-js/sdk/errors';
import { type A2ARequestHandler, JsonRpcTransportHandler, ServerCallContext } from '@a2a-js/sdk/server';
import { asObject } from '#lib/json.ts';
import type { AskRequest } from '#protocols/api/ask.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { asMeshError } from '#protocols/errors.ts';
import { parseMessage } from './message.ts';
import { hasEnded, toTask } from './task.ts';

/** The stored questions, as one caller may use them. */
export interface Questions {
  /**
   * Returns the id of the event. A request that is repeated with its key is stored once.
   * @param context the conversation that the question continues; empty for a new one
   */
  ask(request: AskRequest, key: string, context: string): Promise<string>;
  find(id: string): Promise<ExplainView | undefined>;
  /** Returns false if the question has no open task. */
  cancel(id: string): Promise<boolean>;
}

export interface A2aCall {
  readonly questions: Questions;
  /** True when the client has disconnected, or the node is stopping. */
  readonly isAborted: () => boolean;
}

/** How long a blocking message waits for its answer. */
export const A2A_WAIT_MS = 600_000;
const CANCEL_WAIT_MS = 5_000;
const POLL_MS = { first: 25, max: 1_000 };

/**
 * Returns the response to a JSON-RPC request of A2A 1.0 or 0.3.
 * @throws MeshError for which the protocol has no error, such as `role-missing`
 */
export async function handleA2aRequest(body: unknown, version: string, call: A2aCall): Promise<unknown> {
  const request = asObject(body);
  if (!/^(|(1\.0|0\.3)(\.\d+)?)$/.test(version)) {
    const error = toJsonRpcError(new VersionNotSupportedError('Set the header A2A-Version to 1.0 or 0.3.'));
    return { jsonrpc: '2.0', id: request.id ?? null, error };
  }
  // The SDK would send the message of any error to the client, and log nothing.
  const failures: unknown[] = [];
  const handler = createHandler(call, (error) => {
    if (!(error instanceof A2AError)) failures.push(error);
    throw error;
  });
  // Only the methods of 0.3 have a slash.
  const isLegacy = String(request.method).includes('/');
  const transport = new (isLegacy ? LegacyJsonRpcTransportHandler : JsonRpcTransportHandler)(handler);
  const response = await transport.handle(request, new ServerCallContext());
  if (failures.length > 0) throw failures[0];
  return response;
}

function createHandler(call: A2aCall, onError: (error: unknown) => never): A2ARequestHandler {
  const refuse = (feature: string) => () => {
    throw new UnsupportedOperationError(`mindmesh does not support ${feature}. Use SendMessage and GetTask.`);
  };
  return {
    sendMessage: (request) => send(request, call).catch(onError),
    getTask: ({ id }) => load(id, call).then(toTask).catch(onError),
    cancelTask: ({ id }) => cancel(id, call).catch(onError),
    // The SDK only reads its capabilities.
    getAgentCard: async () => AgentCard.fromJSON({}),
    getAuthenticatedExtendedAgentCard: refuse('an extended card'),
    listTasks: refuse('listing tasks'),
    sendMessageStream: refuse('streaming'),
    resubscribe: refuse('streaming'),
    createTaskPushNotificationConfig: refusePush,
    getTaskPushNotificationConfig: refusePush,
    listTaskPushNotificationConfigs: refusePush,
    deleteTaskPushNotificationConfig: refusePush,
  };
}

function refusePush(): never {
  throw new PushNotificationNotSupportedError('mindmesh sends no push notifications. Poll with GetTask.');
}

async function send({ message, configuration, metadata }: SendMessageRequest, call: A2aCall): Promise<Task> {
  if (!message?.messageId) throw new RequestMalformedError('Send a message with a messageId.');
  if (configuration?.taskPushNotificationConfig) refusePush();
  // An unknown task has an error of its own.
  if (message.taskId) {
    await load(message.taskId, call);
    throw new UnsupportedOperationError('A task cannot be continued. Omit taskId to ask a new question.');
  }
  const id = await call.questions
    .ask(parseMessage(message, metadata), message.messageId, message.contextId)
    .catch((thrown: unknown) => {
      const { code, message: problem, fix } = asMeshError(thrown);
      throw code === 'nobody-to-ask' ? new RequestMalformedError(`${problem}. ${fix}`) : thrown;
    });
  const view = await waitUntil(hasEnded, id, configuration?.returnImmediately ? 0 : A2A_WAIT_MS, call);
  // Clients expect their context back, of which only a digest is stored.
  return toTask(view, message.contextId);
}

async function cancel(id: string, call: A2aCall): Promise<Task> {
  // A question has no task to cancel before its owner has routed it.
  const view = await waitUntil(({ distributedAt }) => distributedAt !== undefined, id, CANCEL_WAIT_MS, call);
  if (!(await call.questions.cancel(id))) {
    throw new TaskNotCancelableError(
      view.distributedAt === undefined ? 'The task has not been routed yet. Try again.' : 'The task has ended.',
    );
  }
  return toTask(await waitUntil(hasEnded, id, CANCEL_WAIT_MS, call));
}

/** Returns the question as soon as it meets the condition, or as it is after `ms`. */
async function waitUntil(isMet: (view: ExplainView) => boolean, id: string, ms: number, call: A2aCall) {
  const end = performance.now() + ms;
  for (let pauseMs = POLL_MS.first; ; pauseMs = Math.min(2 * pauseMs, POLL_MS.max)) {
    const view = await load(id, call);
    if (isMet(view) || call.isAborted() || performance.now() >= end) return view;
    await delay(pauseMs);
  }
}

async function load(id: string, { questions }: A2aCall): Promise<ExplainView> {
  const view = await questions.find(id);
  if (view === undefined) throw new TaskNotFoundError('No stored question has this id.');
  return view;
}
