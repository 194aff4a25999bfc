import type { Change } from '../form.ts';
import { applyToWorkspaceBase, type TestAttempt, type WorkbenchParts } from '../workbench.ts';

/**
 * Divides the files that an answer gives whole: the model knows new files and those that it has seen, and must not
 * replace the others.
 * @param before the changes that the answer builds on
 */
export async function checkWholeFiles(
  answer: Change,
  before: readonly Change[],
  seen: readonly string[],
  parts: WorkbenchParts,
): Promise<{ readonly seen: string[]; readonly unseen: string[] }> {
  const { files, base } = await applyToWorkspaceBase(before, parts);
  const exists = (path: string) => (files.has(path) ? files.get(path) !== null : base.has(path));
  const whole = [...answer.files, ...answer.tests].flatMap(({ path, code }) => (code === null ? [] : [path]));
  const others = [...new Set(whole)].filter((path) => !seen.includes(path));
  return { seen: [...seen, ...others.filter((path) => !exists(path))], unseen: others.filter(exists) };
}

export function refuseUnseen(paths: readonly string[]): TestAttempt {
  const what = 'this file exists, and you replaced it without reading it. Preserve its content';
  return { outcome: 'refused', problems: paths.map((path) => ({ path, what })) };
}
