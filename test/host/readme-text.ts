import { blocksOf as fencedBlocksOf } from '../journeys/manual.ts';

/** Fenced code blocks of a page, and the commands in its tables. */
export interface ReadmeBlocks {
  /** Lines of `sh` blocks and first cells of table rows that start like a command. */
  readonly commands: readonly string[];
  /** Blocks of `text`: terminal output. */
  readonly transcripts: readonly string[];
}

export function blocksOf(markdown: string): ReadmeBlocks {
  const lines = fencedBlocksOf(markdown, 'sh').flatMap((block) => block.split('\n'));
  const cells = [...markdown.matchAll(/^\| `([^`]+)` \|/gm)].map(([, text = '']) => text);
  return {
    commands: [...lines, ...cells].filter((line) => /^(npm|git|node|sed) /.test(line)),
    transcripts: fencedBlocksOf(markdown, 'text'),
  };
}

/** Returns all scripts of package.json that a text mentions as commands. */
export function npmScriptsIn(markdown: string): ReadonlySet<string> {
  const runs = [...markdown.matchAll(/\bnpm run (?:-s |--silent )?([\w:-]+)/g)].map(([, name = '']) => name);
  const short = [...markdown.matchAll(/\bnpm (start|test)\b/g)].map(([, name = '']) => name);
  return new Set([...runs, ...short]);
}

/** Removes what differs between runs from a line: numbers, ids, times, temporary folders and column widths. */
export function shapeOf(line: string): string {
  return line
    .replace(/\/\S*mindmesh-dev-\w+/g, 'FOLDER')
    .replace(/code=\S+/g, 'CODE')
    .replace(/\bF-[\da-f]{6}\b/g, 'FINDING')
    .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'ID')
    .replace(/\d[\d.:,-]*( ?(ms|s|min|m|h)\b)?/g, '#')
    .replace(/#[ m]#/g, '#')
    .trim()
    .replace(/\s+/g, ' ');
}

/**
 * Returns the lines of a transcript that are missing in the output, or in another order; a line `…` stands for any
 * number of lines, and `…` at the end of a line for its rest.
 */
export function missingLines(transcript: string, output: string): string[] {
  const shapes = (text: string) =>
    text
      .split('\n')
      .map(shapeOf)
      .filter((shape) => shape !== '' && shape !== '…');
  const left = shapes(output);
  return shapes(transcript).filter((wanted) => {
    const start = wanted.endsWith(' …') ? wanted.slice(0, -1) : undefined;
    const at = start === undefined ? left.indexOf(wanted) : left.findIndex((line) => line.startsWith(start));
    if (at >= 0) left.splice(0, at + 1);
    return at < 0;
  });
}
