import { classifyFailure, LOG_GAP, stripLogDecoration } from '#roles/text/ci-log.ts';

const LOG_PATH = /\/actions\/jobs\/\d+\/logs$/;
/** A log can be gigabytes long. `earlier` is for its start, and for the failures before its end. */
export const MAX_LOG_CHARS = { end: 2_000_000, earlier: 1_000_000 };
const BLOCK_CHARS = 32_000;
/** After a gap, these lines may be the rest of a private key, which masking would miss. */
const LEADING_BASE64 = /^(?:[ \t]*[A-Za-z0-9+/=]{16,}\n)+/;

/** Returns a `fetch` that yields a job's log as plain text, and holds only a limited part of it in memory. */
export function limitJobLogs(send: typeof fetch): typeof fetch {
  return async (input, init) => {
    const response = await send(input, init);
    if (!LOG_PATH.test(String(input)) || response.status !== 200 || response.body === null) return response;
    const text = await selectBlocks(readBlocks(response.body));
    return new Response(text, { headers: { 'content-type': 'text/plain; charset=utf-8' } });
  };
}

/** Keeps the first block, those with a failure and their neighbours, and the last ones. */
async function selectBlocks(blocks: AsyncIterable<string>): Promise<string> {
  const end: string[] = [];
  let [earlier, endChars, isAfterGap, blocksToKeep] = ['', 0, false, 2];
  const markGap = (text: string) => (isAfterGap ? `${LOG_GAP}\n${text.replace(LEADING_BASE64, '')}` : text);
  for await (const block of blocks) {
    end.push(block);
    endChars += block.length;
    while (endChars > MAX_LOG_CHARS.end) {
      const oldest = end.shift() ?? '';
      endChars -= oldest.length;
      const fits = earlier.length + oldest.length <= MAX_LOG_CHARS.earlier;
      if (fits && end[0]?.split('\n').some((line) => classifyFailure(line) !== undefined)) blocksToKeep = 3;
      const isKept = blocksToKeep-- > 0 && fits;
      if (isKept) earlier += markGap(oldest);
      isAfterGap = !isKept;
    }
  }
  return earlier + markGap(end.join(''));
}

/** Yields whole lines only, because masking would miss a part of a secret. */
async function* readBlocks(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let [pending, isSkipping] = ['', false];
  for await (const chunk of body) {
    pending += decoder.decode(chunk, { stream: true });
    if (isSkipping) {
      isSkipping = !pending.includes('\n');
      pending = isSkipping ? '' : pending.slice(pending.indexOf('\n') + 1);
    }
    for (let at = pending.indexOf('\n', BLOCK_CHARS); at >= 0; at = pending.indexOf('\n', BLOCK_CHARS)) {
      yield stripLogDecoration(pending.slice(0, at + 1));
      pending = pending.slice(at + 1);
    }
    if (pending.length > MAX_LOG_CHARS.earlier / 2) {
      pending = `${pending.slice(0, pending.lastIndexOf('\n') + 1)}${LOG_GAP}\n`;
      yield stripLogDecoration(pending);
      [pending, isSkipping] = ['', true];
    }
  }
  yield stripLogDecoration(pending);
}
