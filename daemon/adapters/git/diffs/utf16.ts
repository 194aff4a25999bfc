import { decodeText } from '#protocols/settings/text.ts';
import type { ScratchClone } from './scratch-clone.ts';

/**
 * Stores the texts among the blobs as UTF-8, because git treats UTF-16 as binary. UTF-16 needs a byte order mark.
 * @param blobs by id
 * @returns the new ids by the old ones
 */
export async function storeAsUtf8(
  clone: Pick<ScratchClone, 'run'>,
  blobs: ReadonlyMap<string, Buffer>,
): Promise<ReadonlyMap<string, string>> {
  const texts = [...blobs]
    .map(([id, bytes]) => ({ id, text: decodeText(bytes) }))
    .filter(({ text }) => !text.includes('\0'));
  if (texts.length === 0) return new Map();
  // Unlike `hash-object`, one process stores any number of texts.
  const commands = texts.map(({ text }) => `blob\nmark :1\ndata ${Buffer.byteLength(text)}\n${text}\nget-mark :1\n`);
  const ids = (await clone.run(['fast-import', '--quiet'], commands.join(''))).split('\n');
  return new Map(texts.map(({ id }, i) => [id, ids[i] ?? id]));
}
