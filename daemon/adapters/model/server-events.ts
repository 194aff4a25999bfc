import { createEventParser } from '#lib/event-parser.ts';

/** A stream of server-sent events starts with a field or a comment. */
const STREAM_START = /^(data|event|id|retry|error)?:/;
const LONGEST_START_CHARS = 'event:'.length;

/**
 * Yields the data of each server-sent event, or else the whole body. The body decides which, because servers send the
 * wrong content type. https://html.spec.whatwg.org/multipage/server-sent-events.html#event-stream-interpretation
 */
export async function* readEventsOrBody(
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly event: string } | { readonly body: string }> {
  const decoder = new TextDecoder();
  const events: { readonly event: string }[] = [];
  const parser = createEventParser({
    onEvent: ({ data }) => events.push({ event: data }),
    // Older llama.cpp reports a failure in the non-standard field `error`.
    onError: ({ field, value }) => field === 'error' && events.push({ event: `{"error":${value}}` }),
  });
  let isStream: boolean | undefined;
  let text = '';
  for await (const chunk of body) {
    text += decoder.decode(chunk, { stream: true });
    if (isStream === undefined) {
      text = text.trimStart();
      if (text.length >= LONGEST_START_CHARS) isStream = STREAM_START.test(text);
    }
    if (!isStream) continue;
    parser.feed(text);
    text = '';
    yield* events.splice(0);
  }
  if (isStream ?? STREAM_START.test(text)) {
    // Some servers omit the empty line after the last event.
    parser.feed(`${text}\n\n`);
    yield* events;
  } else if (text !== '') yield { body: text };
}
