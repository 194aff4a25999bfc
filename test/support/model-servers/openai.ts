import { completeChat } from './chat.ts';
import { type Asked, type Dialect, type Json, listOf, type Mind, Refusal, schemaProblem } from './model-server.ts';

/** Tokens of an ordinary review at medium effort. */
const REASONING = 3_000;
/** https://developers.openai.com/api/docs/guides/structured-outputs */
const STRICT = { unknown: ['minLength', 'maxLength', 'oneOf', 'default', '$schema'], isEachRequired: true };

/** The filter flags harmless prompts too. Here it flags those with this text. */
export const FLAGGED_TEXT = 'a text that the filter flags';
export const FLAGGED = { code: 'invalid_prompt', message: 'Invalid prompt: flagged under our usage policy.' };

/**
 * OpenAI with gpt-5.6 and gpt-6. These models reason, which counts as output. Tools together with reasoning need
 * /v1/responses, and only some models can turn reasoning off.
 * https://developers.openai.com/api/docs/models/gpt-6-luna, https://developers.openai.com/api/docs/models/gpt-6.2-sol
 */
export const openAi: Dialect = async ({ path, headers, body }, mind) => {
  if (headers.authorization !== 'Bearer key') throw refusal(401, null, 'Incorrect API key provided');
  if (JSON.stringify(body).includes(FLAGGED_TEXT)) throw new Refusal(400, { error: FLAGGED });
  if (path === '/v1/chat/completions') return chat(body, mind);
  if (path === '/v1/responses') return respond(body, mind);
  throw refusal(404, null, `Invalid URL (POST ${path})`);
};

/** A gateway before OpenAI that serves only chat completions. */
export const chatGateway: Dialect = async (request, mind) => {
  if (request.path !== '/v1/chat/completions') throw new Refusal(404, { detail: 'Not Found' });
  return openAi(request, mind);
};

/**
 * Azure, with gpt-6.2-sol deployed as `reviews`. Only chat completions are served below a deployment. The v1 API reads
 * the deployment from `model`, and rejects a dated version.
 */
export const azure: Dialect = async ({ path, headers, body }, mind) => {
  const dated = /^\/openai\/deployments\/(\w+)(\/chat\/completions)\?api-version=/.exec(path);
  const [, deployment = body.model, endpoint = path.replace('/openai/v1', '')] = dated ?? [];
  if (deployment !== 'reviews') throw refusal(404, null, 'The API deployment for this resource does not exist.');
  return openAi({ path: `/v1${endpoint}`, headers, body: { ...body, model: 'gpt-6.2-sol' } }, mind);
};

function refusal(status: number, param: string | null, message: string): Refusal {
  return new Refusal(status, { error: { message, type: 'invalid_request_error', param, code: null } });
}

async function chat(body: Json, mind: Mind): Promise<Json> {
  const { model, reasoning_effort: effort, max_tokens, max_completion_tokens: limit } = body;
  if (max_tokens !== undefined)
    throw refusal(400, 'max_tokens', "Unsupported parameter: 'max_tokens' is not supported");
  if (effort === 'none' && String(model).endsWith('-sol')) {
    throw refusal(
      400,
      'reasoning_effort',
      "Unsupported value: 'reasoning_effort' does not support 'none' with this model.",
    );
  }
  if (listOf(body.tools).length > 0 && effort !== 'none') {
    const why = `Function tools with reasoning_effort are not supported for ${model} in /v1/chat/completions.`;
    throw refusal(
      400,
      'reasoning_effort',
      `${why} To use function tools, use /v1/responses or set reasoning_effort to 'none'.`,
    );
  }
  if (effort !== 'none') refuseTemperature(body);
  const reasoning = effort === 'none' ? 0 : REASONING;
  return completeChat({ body, mind, limit: Number(limit ?? 128_000), reasoning });
}

function refuseTemperature({ temperature }: Json): void {
  if (temperature === undefined || temperature === 1) return;
  throw refusal(400, 'temperature', "Unsupported value: 'temperature' does not support this value with this model.");
}

async function respond(body: Json, mind: Mind): Promise<Json> {
  refuseTemperature(body);
  const items = listOf(body.input);
  checkItems(items);
  // https://developers.openai.com/api/docs/guides/prompt-caching
  if (JSON.stringify(items).includes('"prompt_cache_breakpoint"') && !/^gpt-(5\.6|6)/.test(String(body.model)))
    throw refusal(400, 'input', 'Cache breakpoints are not supported on this model.');
  const format = (body.text as { readonly format?: Json } | undefined)?.format;
  const wrong = schemaProblem(format?.schema, STRICT);
  if (wrong !== undefined)
    throw refusal(400, 'text.format.schema', `Invalid schema for response_format 'answer': ${wrong}`);
  for (const tool of listOf(body.tools)) {
    // `strict` is the default here.
    const problem = tool.strict === false ? undefined : schemaProblem(tool.parameters, STRICT);
    if (problem !== undefined) throw refusal(400, 'tools', `Invalid schema for function '${tool.name}': ${problem}`);
  }
  const said = await mind(askedBy(items, body, format?.schema as Json | undefined));
  const text = 'value' in said ? JSON.stringify(said.value) : '';
  const isCut = REASONING + text.length / 3 > Number(body.max_output_tokens ?? 128_000);
  const calls = 'calls' in said ? said.calls : [];
  const isSecret = listOf(body.include).some((each) => String(each) === 'reasoning.encrypted_content');
  const called = calls.map((call, at) => ({
    type: 'function_call',
    id: `fc_${at}`,
    call_id: `call_${items.length}_${at}`,
    ...call,
  }));
  const thought = { type: 'reasoning', id: `rs_${items.length}`, summary: [] };
  const sealed = { ...thought, ...(isSecret && { encrypted_content: sealOf(called[0]?.call_id) }) };
  // With a form, the model's remarks on the way have that form too: https://github.com/openai/openai-node/issues/2893
  const remark = messageOf('commentary', format ? JSON.stringify({ summary: 'I will look first.' }) : 'I will look.');
  const answer = [remark, messageOf('final_answer', text)];
  return {
    id: 'resp_1',
    object: 'response',
    model: body.model,
    status: isCut ? 'incomplete' : 'completed',
    incomplete_details: isCut ? { reason: 'max_output_tokens' } : null,
    output: isCut ? [sealed] : [sealed, ...(called.length > 0 ? called : answer)],
    usage: {
      input_tokens: 100,
      input_tokens_details: { cached_tokens: 40, cache_write_tokens: 20 },
      output_tokens: REASONING + 10,
      output_tokens_details: { reasoning_tokens: REASONING },
    },
  };
}

function messageOf(phase: string, text: string): Json {
  const content = [{ type: 'output_text', text, annotations: [] }];
  return { type: 'message', id: `msg_${phase}`, role: 'assistant', phase, content };
}

const sealOf = (callId: unknown) => `sealed for ${callId}`;

/** Nothing is stored, so returned items must be complete: https://developers.openai.com/api/docs/guides/reasoning */
function checkItems(items: readonly Json[]): void {
  for (const [at, item] of items.entries()) {
    if (item.type === 'reasoning' && item.encrypted_content === undefined) {
      throw refusal(
        404,
        'input',
        `Item with id '${item.id}' not found. Items are not persisted when \`store\` is set to false.`,
      );
    }
    if (item.type === 'reasoning' && item.encrypted_content !== sealOf(items[at + 1]?.call_id)) {
      throw refusal(
        400,
        'input',
        `Item '${item.id}' of type 'reasoning' was provided without its required following item.`,
      );
    }
    const isKnown = items.slice(0, at).some((each) => each.type === 'function_call' && each.call_id === item.call_id);
    if (item.type === 'function_call_output' && !isKnown) {
      throw refusal(400, 'input', `No tool call found for function call output with call_id ${item.call_id}.`);
    }
  }
}

function textOf(content: unknown): string {
  return Array.isArray(content) ? content.map(({ text }) => text).join('') : String(content ?? '');
}

function askedBy(items: readonly Json[], { tools }: Json, schema: Json | undefined): Asked {
  return {
    text: items.map(({ content, output }) => textOf(content ?? output)).join('\n'),
    tools: listOf(tools).map(({ name }) => String(name)),
    schema,
    isToldResults: items.some(({ type }) => type === 'function_call_output'),
  };
}
