import { decodeText } from '#protocols/settings/text.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';

export const UNREADABLE_FILE: ForgeFile = { text: '', cut: true };

/** Decodes UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. */
export function decodeFile(bytes: Buffer): ForgeFile {
  const isUtf16 = bytes.length >= 2 && [0xfffe, 0xfeff].includes(bytes.readUInt16BE());
  const text = isUtf16 ? decodeText(bytes) : bytes.toString();
  return text.includes('\0') ? UNREADABLE_FILE : { text, cut: false };
}

export function toLinkFile(target: string): ForgeFile {
  return { ...UNREADABLE_FILE, linksTo: target };
}
