import { isDeepStrictEqual } from 'node:util';
import type { JsonObject } from '#lib/json.ts';
import { computeDigest } from '#protocols/ids.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { MCP_TOOL_PREFIX } from '#roles/ports/node-tools.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Config } from '../../node/config/config.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { withDeployment } from './addresses.ts';
import { findErrorRefusal } from './errors/policy-refusals.ts';
import type { ServerError } from './errors/server-errors.ts';
import { detectContextOverflow, findRefusedParts, findRefusedTools } from './errors/server-quirks.ts';
import type { OptionalPart, ProtocolName } from './protocol.ts';
import { getConfiguredProtocol, PROTOCOLS, resolveProtocol } from './protocols.ts';

/** The request to send for a call. */
export interface RequestPlan {
  readonly protocol: ProtocolName;
  readonly body: JsonObject;
  /** The tools in the body. */
  readonly tools: readonly ToolSpec[];
  /** Parts that were refused during this call, the latest last. */
  readonly refused: readonly RefusedPart[];
  /** A request of this call was sent again unchanged, after an error that named no part. */
  readonly isRepeated?: boolean;
}

interface RefusedPart {
  readonly part: OptionalPart;
  /** The requests to which the refusal applies. */
  readonly scope: string;
  /** For the part `tool`. */
  readonly tool?: { readonly name: string; readonly digest: string };
}

/** Servers are upgraded, and a gateway routes to changing providers. Trying again costs one rejected request. */
const REFUSAL_TTL_MS = HOUR_MS;

const NO_TOOLS_NOTE = 'No tool can be called here. Answer from what this conversation contains.';

/** A refusal of these says nothing about the next transcript and its tools. */
const TRANSCRIPT_PARTS: ReadonlySet<OptionalPart> = new Set(['reasoning', 'calls', 'mcp tools']);
/** Some models accept these, and accept tools, but refuse both together. */
const TOOL_CONFLICT_PARTS: ReadonlySet<OptionalPart> = new Set(['form', 'effort', 'no effort', 'stream', 'chat']);

/** Builds the requests for one provider, omitting the parts that each of its models has recently rejected. */
export class RequestPlans {
  readonly #provider: Pick<Config['model'], 'provider' | 'baseUrl' | 'protocol'>;
  readonly #clock: Pick<Runtime, 'monotonic'>;
  /** `until` is monotonic time. */
  #refused: readonly (RefusedPart & { readonly until: number })[] = [];

  constructor(provider: Pick<Config['model'], 'provider' | 'baseUrl' | 'protocol'>, clock: Pick<Runtime, 'monotonic'>) {
    this.#provider = provider;
    this.#clock = clock;
  }

  first(call: ModelCall): RequestPlan {
    this.#refused = this.#refused.filter(({ until }) => until > this.#clock.monotonic());
    return this.#buildPlan(call, []);
  }

  /** Returns a request without the part that an error is about; undefined if no other request would help. */
  next(call: ModelCall, failed: RequestPlan, error: ServerError): RequestPlan | undefined {
    if (detectContextOverflow(error) !== undefined || findErrorRefusal(error) !== undefined) return undefined;
    const tools = findRefusedTools(error, failed.tools).filter(isMcpTool);
    if (tools.length > 0) {
      const scope = computeScope('tool', call, failed.protocol);
      const refused = tools.map((tool) => ({ part: 'tool', scope, tool: identifyTool(tool) }) as const);
      return this.#buildPlan(call, [...failed.refused, ...refused]);
    }
    const parts = findRefusedParts(error, failed.protocol);
    // A configured protocol is dropped last.
    if (this.#provider.protocol === 'chat') parts.sort((a, b) => Number(a.part === 'chat') - Number(b.part === 'chat'));
    // Rejections that other calls have recorded in the meantime may be enough.
    const replanned = this.#buildPlan(call, failed.refused);
    if (parts.length > 0 && !isSamePlan(replanned, failed)) return replanned;
    for (const { part, isGuess } of parts) {
      const refused = { part, scope: computeScope(part, call, failed.protocol) };
      const plan = this.#buildPlan(call, [...failed.refused, refused]);
      if (isSamePlan(plan, failed)) continue;
      // Gateways also return 400 for passing failures. Only a request that fails again justifies a guess.
      return isGuess && !failed.isRepeated ? { ...failed, isRepeated: true } : { ...plan, isRepeated: isGuess };
    }
    return undefined;
  }

  /** Remembers the parts that a successful request omitted. An error alone may have named a part by chance. */
  remember({ refused }: RequestPlan): void {
    const until = this.#clock.monotonic() + REFUSAL_TTL_MS;
    const lasting = refused.filter(({ part }) => !TRANSCRIPT_PARTS.has(part));
    this.#refused = [...this.#refused, ...lasting.map((each) => ({ ...each, until }))];
  }

  #buildPlan(call: ModelCall, refused: readonly RefusedPart[]): RequestPlan {
    const listRefused = (protocol: ProtocolName) =>
      [...this.#refused, ...refused].filter(({ part, scope }) => scope === computeScope(part, call, protocol));
    const protocol = this.#selectProtocol(new Set(listRefused('chat').map(({ part }) => part)));
    const applying = listRefused(protocol);
    const without = new Set(applying.map(({ part }) => part));
    // Anthropic's chat completions endpoint accepts a response format but ignores it (docs.anthropic.com, "OpenAI SDK
    // compatibility").
    if (this.#provider.provider === 'anthropic' && protocol === 'chat') without.add('form');
    const flattened = without.has('calls') ? flattenToolCalls(call) : call;
    const tools = without.has('tools') ? [] : (call.tools ?? []).filter((tool) => !isRefusedTool(tool, applying));
    const sent = tools.length === 0 ? withoutTools(flattened) : { ...flattened, tools };
    const terms = { without, isOwnServer: isOfficialEndpoint(this.#provider) };
    return { protocol, body: withDeployment(this.#provider, PROTOCOLS[protocol].body(sent, terms)), tools, refused };
  }

  #selectProtocol(refused: ReadonlySet<OptionalPart>): ProtocolName {
    if (refused.has('protocol')) return getConfiguredProtocol(this.#provider) ?? 'chat';
    return refused.has('chat') ? 'responses' : resolveProtocol(this.#provider);
  }
}

function computeScope(part: OptionalPart, { model, tools = [] }: ModelCall, protocol: ProtocolName): string {
  const protocolScope = part === 'chat' || part === 'protocol' ? 'any' : protocol;
  return `${model} ${protocolScope}${TOOL_CONFLICT_PARTS.has(part) && tools.length > 0 ? ' beside tools' : ''}`;
}

/** Only these may be omitted: a task depends on its built-in tools. */
function isMcpTool({ name }: ToolSpec): boolean {
  return name.startsWith(MCP_TOOL_PREFIX);
}

/** A tool is offered again when its server has changed it. */
function identifyTool({ name, description, parameters }: ToolSpec): RefusedPart['tool'] {
  return { name, digest: computeDigest([description, JSON.stringify(parameters)]) };
}

function isRefusedTool(spec: ToolSpec, refused: readonly RefusedPart[]): boolean {
  return refused.some(({ part, tool }) =>
    part === 'mcp tools' ? isMcpTool(spec) : tool?.name === spec.name && isDeepStrictEqual(tool, identifyTool(spec)),
  );
}

function isSamePlan(a: RequestPlan, b: RequestPlan): boolean {
  return a.protocol === b.protocol && isDeepStrictEqual(a.body, b.body);
}

/** Adapts a call for a model without tool support. A call that requires a tool is left unchanged, and is rejected. */
function withoutTools(call: ModelCall): ModelCall {
  const { tools = [], toolChoice, ...rest } = call;
  if (tools.length === 0 || toolChoice === 'required') return call;
  return flattenToolCalls({ ...rest, messages: [...call.messages, { role: 'user', text: NO_TOOLS_NOTE }] });
}

/** Flattens the conversation into one message, for servers that do not accept its tool calls as they are. */
function flattenToolCalls(call: ModelCall): ModelCall {
  const system = call.messages.filter(({ role }) => role === 'system');
  return { ...call, messages: [...system, { role: 'user', text: call.messages.flatMap(quoteMessage).join('\n\n') }] };
}

function quoteMessage(message: Message): string[] {
  switch (message.role) {
    case 'system':
      return [];
    case 'user':
      return [message.text];
    case 'tool':
      return [`Result of the call ${message.callId}:\n${message.text}`];
    case 'assistant': {
      const calls = (message.calls ?? []).map((call) => `Your call ${call.id}: ${call.name} ${call.arguments}`);
      return message.text === '' ? calls : [`You said: ${message.text}`, ...calls];
    }
  }
}
