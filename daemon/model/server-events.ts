/** A stream of server-sent events begins with a field or a comment. */
const STREAM_START = /^(data|event|id|retry|error)?:/;
/** Older llama.cpp reports a failure in a field `error`. */
const DATA_FIELD = /^(data|error): ?/;

/**
 * Yields the data of each server-sent event, or else the whole body. The body decides, because servers label it wrongly.
 * https://html.spec.whatwg.org/multipage/server-sent-events.html#event-stream-interpretation
 */
export async function* readEventsOrBody(
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly event: string } | { readonly body: string }> {
  let isStream: boolean | undefined;
  let pending: string[] = [];
  for await (const line of readLines(body)) {
    if (isStream === undefined && line.trim() === '') continue;
    isStream ??= STREAM_START.test(line);
    if (!isStream) pending.push(line);
    else if (line !== '') pending.push(...parseDataLine(line));
    else if (pending.length > 0) {
      yield { event: pending.join('\n') };
      pending = [];
    }
  }
  // Some servers leave out the empty line after the last event.
  if (pending.length > 0) yield isStream ? { event: pending.join('\n') } : { body: pending.join('\n') };
}

function parseDataLine(line: string): string[] {
  const [field, name] = DATA_FIELD.exec(line) ?? [];
  if (field === undefined) return [];
  const value = line.slice(field.length);
  return [name === 'error' ? `{"error":${value}}` : value];
}

async function* readLines(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let partialLine = '';
  for await (const chunk of body) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    const remainder = lines.pop() ?? '';
    for (const end of lines) {
      const line = partialLine + end;
      partialLine = '';
      yield line.endsWith('\r') ? line.slice(0, -1) : line;
    }
    partialLine += remainder;
  }
  if (partialLine !== '') yield partialLine;
}
