import type { ChangedFile } from '../../roles/ports/forge/forge.ts';

interface LinePosition {
  readonly path: string;
  readonly line: number;
  /** The old file, or the new one. */
  readonly side: 'LEFT' | 'RIGHT';
}

/** Returns the text of a line, if the diff shows it. */
export function findShownLine(files: readonly ChangedFile[], { path, line, side }: LinePosition): string | undefined {
  const [header, sign] = side === 'LEFT' ? [/^@@ -(\d+)/, '-'] : [/^@@ \S+ \+(\d+)/, '+'];
  let number = 0;
  for (const text of files.find((file) => file.path === path)?.patch?.split('\n') ?? []) {
    number = Number(header.exec(text)?.[1] ?? number);
    if (!text.startsWith(' ') && !text.startsWith(sign)) continue;
    if (number === line) return text.slice(1);
    number++;
  }
  return undefined;
}
