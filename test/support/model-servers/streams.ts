import type { Json } from './model-server.ts';

/** A stream of server-sent events, each with its closing empty line. */
export class EventStream {
  readonly events: readonly string[];

  constructor(events: readonly string[]) {
    this.events = events;
  }
}

export const DONE = 'data: [DONE]\n\n';

export function dataEvent(data: unknown): string {
  return `data: ${JSON.stringify(data)}\n\n`;
}

export function typedEvent(type: string, data: Json = {}): string {
  return `event: ${type}\n${dataEvent({ type, ...data })}`;
}

/** Splits a text into pieces about as long as tokens. */
export function piecesOf(text: unknown): string[] {
  return typeof text === 'string' ? (text.match(/.{1,5}/gsu) ?? []) : [];
}

/** Returns a whole answer as the stream that its provider would send for this request. */
export function streamOf(answer: Json, request: Json): EventStream {
  if ('choices' in answer) return chatStream(answer, request);
  return 'output' in answer ? responsesStream(answer) : messagesStream(answer);
}

/** https://developers.openai.com/api/reference/resources/chat/subresources/completions/streaming-events */
export function chatStream(
  answer: Json,
  request: Json,
  deltasFor: (message: Json) => Json[] = chatDeltas,
): EventStream {
  const { choices, usage, ...head } = answer;
  const { message, finish_reason: reason } = Object(choices)[0];
  const chunk = (fields: Json) => dataEvent({ ...head, object: 'chat.completion.chunk', ...fields });
  const choice = (delta: Json, end: unknown) => chunk({ choices: [{ index: 0, delta, finish_reason: end }] });
  const hasUsage = Object(request.stream_options).include_usage === true;
  return new EventStream([
    ...deltasFor(message).map((delta) => choice(delta, null)),
    choice({}, reason),
    ...(hasUsage ? [chunk({ choices: [], usage })] : []),
    DONE,
  ]);
}

export function chatDeltas({ role, content, tool_calls: calls = [], ...thoughts }: Json): Json[] {
  const texts = Object.entries({ ...thoughts, content });
  return [
    { role, content: '' },
    ...texts.flatMap(([name, text]) => piecesOf(text).map((piece) => ({ content: null, [name]: piece }))),
    ...(calls as Json[]).flatMap(({ function: called, ...call }, index) => [
      { tool_calls: [{ index, ...call, function: { name: Object(called).name, arguments: '' } }] },
      ...piecesOf(Object(called).arguments).map((piece) => ({
        tool_calls: [{ index, function: { arguments: piece } }],
      })),
    ]),
  ];
}

/** https://developers.openai.com/api/docs/guides/streaming-responses */
function responsesStream(response: Json): EventStream {
  const items = (response.output as Json[]).flatMap((item, at) => {
    const isCall = item.type === 'function_call';
    const type = isCall ? 'response.function_call_arguments.delta' : 'response.output_text.delta';
    const text = isCall ? item.arguments : Object(item.content)[0]?.text;
    return [
      typedEvent('response.output_item.added', { output_index: at, item: { type: item.type, id: item.id } }),
      ...piecesOf(text).map((delta) => typedEvent(type, { output_index: at, delta })),
      typedEvent('response.output_item.done', { output_index: at, item }),
    ];
  });
  const begun = { ...response, status: 'in_progress', error: null, output: [], usage: null };
  return new EventStream([
    typedEvent('response.created', { response: begun }),
    ...items,
    typedEvent(`response.${response.status}`, { response }),
  ]);
}

/** https://platform.claude.com/docs/en/build-with-claude/streaming */
function messagesStream({ content, stop_reason: reason, usage, ...head }: Json): EventStream {
  const blocks = (content as Json[]).flatMap((block, index) => {
    const [start, deltas] = blockDeltas(block);
    return [
      typedEvent('content_block_start', { index, content_block: start }),
      ...deltas.map((delta) => typedEvent('content_block_delta', { index, delta })),
      typedEvent('content_block_stop', { index }),
    ];
  });
  const begun = { ...head, content: [], stop_reason: null, usage: { ...Object(usage), output_tokens: 1 } };
  const total = { input_tokens: null, output_tokens: Object(usage).output_tokens };
  return new EventStream([
    typedEvent('message_start', { message: begun }),
    typedEvent('ping'),
    ...blocks,
    typedEvent('message_delta', { delta: { stop_reason: reason }, usage: total }),
    typedEvent('message_stop'),
  ]);
}

function blockDeltas(block: Json): [start: Json, deltas: Json[]] {
  const deltas = (type: string, name: string, text: unknown) => piecesOf(text).map((each) => ({ type, [name]: each }));
  if (block.type === 'text') return [{ ...block, text: '' }, deltas('text_delta', 'text', block.text)];
  if (block.type === 'tool_use') {
    return [{ ...block, input: {} }, deltas('input_json_delta', 'partial_json', JSON.stringify(block.input))];
  }
  const signature = { type: 'signature_delta', signature: block.signature };
  return [{ type: 'thinking', thinking: '' }, [...deltas('thinking_delta', 'thinking', block.thinking), signature]];
}
