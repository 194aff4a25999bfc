import { createParser, type EventSourceParser, type ParserConfig } from 'eventsource-parser';

/**
 * Returns a parser of server-sent events that passes every line with an unknown field to `onError`. The library discards
 * such a line if it arrives in pieces, so it is fed whole lines.
 */
export function createEventParser(config: ParserConfig): EventSourceParser {
  const { feed, reset } = createParser(config);
  const { maxBufferSize = Number.POSITIVE_INFINITY } = config;
  let pending = '';
  return {
    feed(text) {
      const isTooLong = pending.length + text.length > maxBufferSize;
      const end = isTooLong ? text.length : Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1;
      const lines = end === 0 ? '' : pending + text.slice(0, end);
      pending = end === 0 ? pending + text : text.slice(end);
      feed(lines);
    },
    reset,
  };
}
