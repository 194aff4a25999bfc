import { classifyPath } from '../../../rules/paths.ts';
import type { Change } from '../form.ts';
import type { DeveloperState } from '../state.ts';
import { applyToWorkspaceBase, type Trial, type WorkbenchParts } from '../workbench.ts';

/** The files that a prompt holds in full. */
export interface ShownFiles {
  /** As changed so far, because edits must quote the current text. */
  readonly texts: ReadonlyMap<string, string>;
  /** Files that belong to the work, but are too long or written by programs. */
  readonly leftOut: readonly string[];
  exists(path: string): boolean;
}

/** About 150 000 tokens. */
export const MAX_SHOWN_CHARS = 450_000;

/** Selects the files for a prompt. Those that the model asked for come first. */
export async function selectShownFiles(
  { plan, changes, review, wanted = [] }: DeveloperState,
  maxChars: number,
  parts: WorkbenchParts,
): Promise<ShownFiles> {
  const { files, base } = await applyToWorkspaceBase(changes, parts);
  const planned = [...(plan?.files ?? []), ...(plan?.tests ?? [])].map(({ path }) => path);
  const requested = new Set([...wanted, ...planned, ...(plan?.wants ?? [])]);
  const texts = new Map<string, string>();
  const leftOut: string[] = [];
  let room = maxChars;
  for (const path of new Set([...requested, ...files.keys(), ...(review?.paths ?? [])])) {
    const text = files.has(path) ? files.get(path) : await base.get(path)?.read();
    if (typeof text !== 'string') continue;
    if (text.length > room || text.includes('\0') || (!requested.has(path) && classifyPath(path).has('lock'))) {
      leftOut.push(path);
      continue;
    }
    texts.set(path, text);
    room -= text.length;
  }
  return { texts, leftOut, exists: (path) => (files.has(path) ? files.get(path) !== null : base.has(path)) };
}

/** Returns the existing files that a change gives whole although the model has not seen them. */
export function findBlindReplacements({ files, tests }: Change, { texts, exists }: ShownFiles): string[] {
  const replaced = [...files, ...tests].filter(({ code }) => code !== null).map(({ path }) => path);
  return [...new Set(replaced)].filter((path) => exists(path) && !texts.has(path));
}

export function refuseUnseen(paths: readonly string[]): Trial {
  const what =
    'this file exists, and you gave it whole without having seen it. Nothing of that answer was applied: give all of it again, and keep what the file holds';
  return { outcome: 'refused', problems: paths.map((path) => ({ path, what })) };
}
