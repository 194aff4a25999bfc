// https://platform.claude.com/docs/en/build-with-claude/prompt-caching
import assert from 'node:assert/strict';
import { type Json, listOf } from './model-server.ts';

const MAX_MARKS = 4;
/** 1 024 tokens, at more bytes than a token of a prompt has. */
const MIN_CACHED_BYTES = 1_024 * 5;
const LOOKBACK_BLOCKS = 20;

/** Claude's prompt cache, for requests in its own protocol and for chat completions that a gateway translates. */
export class ClaudeCache {
  readonly #entries = new Set<string>();

  /** Writes the marked prefixes, and returns the text of the blocks that were not read from the cache. */
  send({ model, tools, system, messages, output_config: output, response_format: format }: Json): string {
    const turns = listOf(messages).flatMap(({ role, content }) =>
      (typeof content === 'string' ? [{ type: 'text', text: content }] : listOf(content)).map((each) => ({
        ...each,
        role,
      })),
    );
    const blocks: readonly Json[] = [...listOf(tools), { output, format }, ...listOf(system), ...turns];
    const unmarked = blocks.map(({ cache_control: _, ...block }) => block);
    const prefixes = blocks.map((_, index) => JSON.stringify([model, unmarked.slice(0, index + 1)]));
    const marks = blocks.flatMap((block, index) => ('cache_control' in block ? index : []));
    assert.ok(marks.length <= MAX_MARKS, `${marks.length} blocks have cache_control`);
    const isFound = (index: number) => marks.some((mark) => mark >= index && mark - index < LOOKBACK_BLOCKS);
    const read = prefixes.findLastIndex((prefix, index) => isFound(index) && this.#entries.has(prefix));
    for (const [index, prefix] of prefixes.entries())
      if (marks.includes(index) && prefix.length >= MIN_CACHED_BYTES) this.#entries.add(prefix);
    return blocks
      .slice(read + 1)
      .map(({ text = '' }) => text)
      .join('\n');
  }
}
