import * as z from 'zod';
import { createLineMapper } from '#agents/review/remarks/follow-line.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { findCommentableLines } from '#roles/text/diff/lines.ts';

/** Enough to find a line again without the reviewed commit, which a clone does not have after a force push. */
export const LineAnchorsSchema = z.array(
  z.object({
    path: z.string(),
    /** Line number, and its index among the lines that the patch shows. */
    inPatch: z.array(z.tuple([z.int(), z.int()])),
    /** A digest of each line of the file. Set if a line outside the patch is cited. */
    lineDigests: z.string().optional(),
  }),
);
type LineAnchors = z.infer<typeof LineAnchorsSchema>;

export interface CitedLine {
  readonly path: string;
  readonly line: number;
}

export interface ChangeAtHead {
  readonly files: readonly ChangedFile[];
  readonly read: (path: string) => Promise<string | undefined>;
}

/** Undefined: the line was changed or deleted. */
export type MoveLine = (cited: CitedLine) => number | undefined;

export function anchorLines(cited: readonly CitedLine[], change: ChangeAtHead): Promise<LineAnchors> {
  const anchors = [...Map.groupBy(cited, ({ path }) => path)].map(async ([path, lines]) => {
    const shown = listShownLines(path, change);
    const indexed = lines.map(({ line }): [number, number] => [line, shown.indexOf(line)]);
    const inPatch = indexed.filter(([, index]) => index >= 0);
    return { path, inPatch, lineDigests: inPatch.length < lines.length ? await digestLines(path, change) : undefined };
  });
  return Promise.all(anchors);
}

/** @param change has the same patches as when the lines were anchored, except for their line numbers */
export async function followLines(anchors: LineAnchors, change: ChangeAtHead): Promise<MoveLine> {
  const movers = new Map<string, (line: number) => number | undefined>();
  for (const { path, inPatch, lineDigests } of anchors) {
    const [indexes, shown] = [new Map(inPatch), listShownLines(path, change)];
    const current = lineDigests === undefined ? undefined : await digestLines(path, change);
    const follow = createLineMapper(lineDigests ?? '', current ?? '');
    movers.set(path, (line) => {
      const index = indexes.get(line);
      if (index !== undefined) return shown[index];
      // A model may also cite a file or a line that does not exist.
      if (current === lineDigests) return line;
      const mapping = follow(line);
      return mapping?.isSame ? mapping.from : undefined;
    });
  }
  return ({ path, line }) => movers.get(path)?.(line);
}

function listShownLines(path: string, { files }: ChangeAtHead): readonly number[] {
  return [...findCommentableLines(files.find((file) => file.path === path)?.patch ?? '')];
}

async function digestLines(path: string, { read }: ChangeAtHead): Promise<string | undefined> {
  const lines = (await read(path))?.split('\n');
  return lines?.map((line) => computeDigest([line], 6)).join('\n');
}
