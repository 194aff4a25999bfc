import { ListTasksRequest, type Message, type Part, Role, SendMessageRequest, type Task, TaskState } from '@a2a-js/sdk';
import {
  type Client,
  ClientFactory,
  DefaultAgentCardResolver,
  JsonRpcTransportFactory,
  RestTransportFactory,
} from '@a2a-js/sdk/client';
import { isObject, parseJson } from '#lib/json.ts';
import { omitReasoning } from '#protocols/api/a2a-parts.ts';
import type { ServiceRequest } from '#protocols/api/service.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Endpoint, ServiceReply } from '#roles/ports/endpoints.ts';
import { deadlineSignal } from '../network/timers.ts';
import { type EndpointOptions, failed, fetchService, quote } from './service-fetch.ts';

const CARD_PATH = '/.well-known/agent-card.json';
const CANCEL_TIMEOUT_MS = 5_000;
/** The id is stored in a checkpoint. */
const MAX_ID_CHARS = 500;
/** Many agents still speak A2A 0.3. */
const LEGACY = { legacyCompat: { enabled: true } } as const;
const HEALTHY_STATES: readonly unknown[] = [
  TaskState.TASK_STATE_SUBMITTED,
  TaskState.TASK_STATE_WORKING,
  TaskState.TASK_STATE_COMPLETED,
];

/** Calls an agent by the Agent2Agent protocol: https://a2a-protocol.org/latest/specification/ */
export class A2aEndpoint implements Endpoint {
  readonly #options: EndpointOptions;
  /** For the card that was read last. */
  #client: Client | undefined;

  constructor(options: EndpointOptions) {
    this.#options = options;
  }

  async probe(signal: AbortSignal): Promise<void> {
    this.#client = undefined;
    await this.#call(signal, async () => undefined);
  }

  send(request: ServiceRequest, signal: AbortSignal): Promise<ServiceReply> {
    return this.#call(signal, async (client) => {
      const result = await client.sendMessage(toMessage(request), { signal }).catch(async (error: unknown) => {
        // Only the response may have been lost, and another message would start a second task.
        return (await findStartedTask(client, request, signal)) ?? Promise.reject(error);
      });
      return 'messageId' in result ? { answer: toAnswer(result.parts) } : this.#toReply(result);
    });
  }

  poll(id: string, signal: AbortSignal): Promise<ServiceReply> {
    return this.#call(signal, async (client) =>
      this.#toReply(await client.getTask({ tenant: '', id, historyLength: 1 }, { signal })),
    );
  }

  async cancel(id: string): Promise<void> {
    const signal = deadlineSignal(CANCEL_TIMEOUT_MS);
    // The task may have ended, and an agent need not support this.
    await this.#call(signal, (client) => client.cancelTask({ tenant: '', id, metadata: undefined }, { signal })).catch(
      () => undefined,
    );
  }

  async #call<T>(signal: AbortSignal, use: (client: Client) => Promise<T>): Promise<T> {
    try {
      const client = this.#client ?? (await this.#connect(signal));
      this.#client = client;
      return await use(client);
    } catch (error) {
      throw error instanceof MeshError ? error : failed(this.#options.name, `A2A error ${quote(errorMessage(error))}`);
    }
  }

  #connect(signal: AbortSignal): Promise<Client> {
    const fetchImpl: typeof fetch = async (url, init = {}) => {
      // Only a message starts work, and in every binding only its body has this field.
      const isTask = String(init.body).includes('"messageId":');
      const { status, type, text } = await fetchService(this.#options, new URL(String(url)), { ...init, isTask });
      return new Response(text || null, { status, headers: { 'content-type': type } });
    };
    const factory = new ClientFactory({
      transports: [JsonRpcTransportFactory, RestTransportFactory].map(
        (Factory) => new Factory({ fetchImpl, ...LEGACY }),
      ),
      cardResolver: new DefaultAgentCardResolver({
        fetchImpl: (url, init) => fetchImpl(url, { ...init, signal }),
        ...LEGACY,
      }),
    });
    const { url } = this.#options;
    return factory.createFromUrl(url.endsWith('.json') ? url : url.replace(/\/*$/, CARD_PATH), '');
  }

  #toReply({ id, status, artifacts, history }: Task): ServiceReply {
    const { name } = this.#options;
    const said = status?.message ?? history.findLast(isByAgent);
    const words = () => quote(listTexts(omitReasoning(said?.parts ?? [])).join(' '));
    switch (status?.state) {
      case TaskState.TASK_STATE_SUBMITTED:
      case TaskState.TASK_STATE_WORKING:
        if (id === '' || id.length > MAX_ID_CHARS)
          throw failed(name, `the id of its task must have 1 to ${MAX_ID_CHARS} characters`);
        return { remoteId: id };
      case TaskState.TASK_STATE_COMPLETED:
        return {
          answer: toAnswer(artifacts.length > 0 ? artifacts.flatMap(({ parts }) => parts) : (said?.parts ?? [])),
        };
      case TaskState.TASK_STATE_INPUT_REQUIRED:
      case TaskState.TASK_STATE_AUTH_REQUIRED:
        throw new MeshError('endpoint-question', { endpoint: name, question: words() });
      default:
        throw failed(name, `its task ended as ${TaskState[status?.state ?? 0]}: ${words()}`);
    }
  }
}

/** Returns the task that the request has started, unless it has failed or the agent cannot list its tasks. */
async function findStartedTask(client: Client, request: ServiceRequest, signal: AbortSignal) {
  const newest = ListTasksRequest.fromJSON({ contextId: request.context, pageSize: 1, includeArtifacts: true });
  const listed = await client.listTasks(newest, { signal }).catch(() => undefined);
  return listed?.tasks.find(
    ({ status, history }) =>
      HEALTHY_STATES.includes(status?.state) && history.some(({ messageId }) => messageId === request.key),
  );
}

function isByAgent({ role }: Message): boolean {
  return role === Role.ROLE_AGENT;
}

/** Both parts are text, because agents that are built on a model often ignore or reject other parts. */
function toMessage({ instructions, ...task }: ServiceRequest): SendMessageRequest {
  const parts = [{ text: instructions }, { text: JSON.stringify(task) }];
  // Without the history, the response does not repeat the request.
  return SendMessageRequest.fromJSON({
    message: { messageId: task.key, contextId: task.context, role: 'ROLE_USER', parts },
    configuration: { returnImmediately: true, historyLength: 0 },
  });
}

function listTexts(parts: readonly Part[]): string[] {
  return parts.flatMap(({ content }) => (content?.$case === 'text' ? [content.value] : []));
}

/** The answer is the data of the parts, or their text, which may be JSON, also in a code fence. */
function toAnswer(all: readonly Part[]): unknown {
  const parts = omitReasoning(all);
  const texts = listTexts(parts);
  const text = texts.join('');
  const given = parts.findLast(({ content }) => content?.$case === 'data')?.content?.value;
  // Pydantic AI wraps a typed output.
  const data = isObject(given?.result) && !('analysis' in given) ? given.result : given;
  if (isObject(data)) return texts.length > 0 ? { analysis: text, ...data } : data;
  const json = text.trim().replace(/^```(?:json)?\n(.*)\n```$/s, '$1');
  // Broken JSON, or no part at all, must not pass for a text without findings.
  return json.startsWith('{') || texts.length === 0 ? parseJson(json) : text;
}
