import { BYTES_PER_TOKEN } from '../../../loop/budget.ts';
import { classifyPath } from '../../../rules/paths.ts';
import type { Change } from '../form.ts';
import type { DeveloperState } from '../state.ts';
import type { Conversation } from '../tools/conversation.ts';
import { applyToWorkspaceBase, type TestAttempt, type WorkbenchParts } from '../workbench.ts';

/** The files that a prompt holds in full. */
export interface ShownFiles {
  /** As changed so far, because edits must quote the current text. */
  readonly texts: ReadonlyMap<string, string>;
  /** Relevant files that are too long or generated. */
  readonly leftOut: readonly string[];
  exists(path: string): boolean;
}

/** About 150 000 tokens. */
const MAX_SHOWN_CHARS = 450_000;
/** The rest of the context window is for the issue, the snippets and the results of tools. */
const CONTEXT_SHARE = 0.6;

/** Selects the files for a prompt. Those that the model asked for come first. */
export async function selectShownFiles(
  { plan, changes, review, wanted = [] }: DeveloperState,
  contextTokens: number,
  parts: WorkbenchParts,
): Promise<ShownFiles> {
  const { files, base } = await applyToWorkspaceBase(changes, parts);
  const planned = [...(plan?.files ?? []), ...(plan?.tests ?? [])].map(({ path }) => path);
  const requested = new Set([...wanted, ...planned, ...(plan?.wants ?? [])]);
  const texts = new Map<string, string>();
  const leftOut: string[] = [];
  const generated = changes
    .flatMap((change) => [...change.files, ...change.tests])
    .filter(({ madeBy }) => madeBy !== undefined);
  const isGenerated = (path: string) => classifyPath(path).has('lock') || generated.some((edit) => edit.path === path);
  let room = Math.min(MAX_SHOWN_CHARS, CONTEXT_SHARE * contextTokens * BYTES_PER_TOKEN);
  for (const path of new Set([...requested, ...files.keys(), ...(review?.paths ?? [])])) {
    const text = files.has(path) ? files.get(path) : await base.get(path)?.read();
    if (typeof text !== 'string') continue;
    if (text.length > room || text.includes('\0') || (!requested.has(path) && isGenerated(path))) {
      leftOut.push(path);
      continue;
    }
    texts.set(path, text);
    room -= text.length;
  }
  return { texts, leftOut, exists: (path) => (files.has(path) ? files.get(path) !== null : base.has(path)) };
}

/** Returns the existing files that an answer replaces although the model has not seen them. */
export function findBlindReplacements(
  { files, tests }: Change,
  { draft, seen }: Conversation,
  shown: ShownFiles,
): string[] {
  const exists = (path: string) =>
    draft.edits.some((edit) => edit.path === path) || (shown.exists(path) && !draft.remove.includes(path));
  const replaced = [...files, ...tests].filter(({ code }) => code !== null).map(({ path }) => path);
  return [...new Set(replaced)].filter((path) => exists(path) && !seen.includes(path));
}

export function refuseUnseen(paths: readonly string[]): TestAttempt {
  const what =
    'this file exists, and you replaced it without reading it. No part of that answer was applied: send the whole answer again, and preserve the existing content of the file';
  return { outcome: 'refused', problems: paths.map((path) => ({ path, what })) };
}
