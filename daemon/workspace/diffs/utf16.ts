import { decodeFile } from '../../forge/file-content.ts';
import type { ScratchClone } from './scratch-clone.ts';

/**
 * Stores the texts among the blobs as UTF-8, because git treats UTF-16 as binary.
 * @param blobs by id
 * @returns the new ids by the old ones
 */
export async function storeAsUtf8(
  clone: Pick<ScratchClone, 'run'>,
  blobs: ReadonlyMap<string, Buffer>,
): Promise<ReadonlyMap<string, string>> {
  const texts = [...blobs].map(([id, bytes]) => ({ id, ...decodeFile(bytes) })).filter(({ cut }) => !cut);
  if (texts.length === 0) return new Map();
  // Unlike `hash-object`, one process stores any number of texts.
  const commands = texts.map(({ text }) => `blob\nmark :1\ndata ${Buffer.byteLength(text)}\n${text}\nget-mark :1\n`);
  const ids = (await clone.run(['fast-import', '--quiet'], commands.join(''))).split('\n');
  return new Map(texts.map(({ id }, i) => [id, ids[i] ?? id]));
}
