/** A stream of server-sent events begins with a field or a comment. */
const BEGINS_STREAM = /^(data|event|id|retry|error)?:/;
/** Older llama.cpp reports a failure in a field `error`. */
const FIELD = /^(data|error): ?/;

/**
 * Yields the data of each server-sent event, or else the whole body. The body decides, because servers label it wrongly.
 * https://html.spec.whatwg.org/multipage/server-sent-events.html#event-stream-interpretation
 */
export async function* eventsOrBody(
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly event: string } | { readonly body: string }> {
  let isStream: boolean | undefined;
  let pending: string[] = [];
  for await (const line of linesOf(body)) {
    if (isStream === undefined && line.trim() === '') continue;
    isStream ??= BEGINS_STREAM.test(line);
    if (!isStream) pending.push(line);
    else if (line !== '') pending.push(...dataIn(line));
    else if (pending.length > 0) {
      yield { event: pending.join('\n') };
      pending = [];
    }
  }
  // Some servers leave out the empty line after the last event.
  if (pending.length > 0) yield isStream ? { event: pending.join('\n') } : { body: pending.join('\n') };
}

function dataIn(line: string): string[] {
  const [field, name] = FIELD.exec(line) ?? [];
  if (field === undefined) return [];
  const value = line.slice(field.length);
  return [name === 'error' ? `{"error":${value}}` : value];
}

async function* linesOf(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let begun = '';
  for await (const chunk of body) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    const rest = lines.pop() ?? '';
    for (const end of lines) {
      const line = begun + end;
      begun = '';
      yield line.endsWith('\r') ? line.slice(0, -1) : line;
    }
    begun += rest;
  }
  if (begun !== '') yield begun;
}
