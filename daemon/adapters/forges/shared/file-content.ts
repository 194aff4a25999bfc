import { isUtf8 } from 'node:buffer';
import { decodeText } from '#protocols/settings/text.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';

export const UNREADABLE_FILE: ForgeFile = { text: '', cut: true };

/** Valid UTF-8 keeps every byte, also its byte order mark, because the text is compared with patches and committed. */
export function decodeFile(bytes: Buffer): ForgeFile {
  const text = isUtf8(bytes) ? bytes.toString() : decodeText(bytes);
  return text.includes('\0') ? UNREADABLE_FILE : { text, cut: false };
}

export function toLinkFile(target: string): ForgeFile {
  return { ...UNREADABLE_FILE, linksTo: target };
}
