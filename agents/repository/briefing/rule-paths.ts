import { REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { bypassGate } from '../../context/gate/gate-forge.ts';
import { readRawFile, type SealedFile } from '../../context/gate/gate-workspace.ts';
import { AGENT_FILES, COPILOT_FILE } from '../../context/settings/agent-files.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { CONTRIBUTING_FILE } from './guidelines.ts';
import { isReviewRulePath, withoutFrontMatter } from './review-rules.ts';
import { readRuleFiles } from './rule-files.ts';

/** Each costs a request. */
export const MAX_TRACED_RULES = 200;
/** Stands for every file that a rule file can import. */
const ANY_IMPORT = '/';
const BOM_BYTES = 3;
const RULE_NAMES = [...AGENT_FILES, CONTRIBUTING_FILE].map((name) => name.toLowerCase());

/**
 * Whether reviewers read a file as rules or settings, or would if it existed. Ignores case, as some file systems do.
 * @param traced the result of `traceRuleFiles`
 */
export function isRulePath(path: string, traced: readonly string[] = []): boolean {
  const lower = path.toLowerCase();
  if (RULE_NAMES.includes(lower.slice(lower.lastIndexOf('/') + 1)) || isReviewRulePath(path)) return true;
  if (traced.includes(ANY_IMPORT) && /\.(?:mdc?|txt)$/.test(lower)) return true;
  return [COPILOT_FILE, ...REPOSITORY_SETTINGS_FILES, ...traced].includes(lower);
}

/**
 * Returns the paths that the rule files of the default branch import or link to, including missing ones. It runs the
 * reviewers' own reader, and notes what that requests.
 * @param files the regular files of a checkout
 */
export async function traceRuleFiles(
  files: readonly SealedFile[],
  { repository, branch: ref = 'HEAD', signal }: Pick<ToolContext, 'repository' | 'branch' | 'signal'>,
  sealed: SealedForge,
): Promise<string[]> {
  const forge = bypassGate(sealed);
  const tree = await forge.paths({ repository, ref }, signal);
  const roots = tree.items.filter((path) => isRulePath(path));
  const requests = new Map<string, Promise<ForgeFile | undefined>>();
  const read = (path: string) =>
    requests.getOrInsertComputed(path, () => forge.file({ repository, path, ref }, signal));
  for (const root of roots.slice(0, MAX_TRACED_RULES))
    await readRuleFiles([root], isReviewRulePath(root) ? withoutFrontMatter(read) : read, () => true, MAX_TRACED_RULES);
  const traced = [...requests.keys()];
  // GitHub returns the content of a link's target without its path.
  for (const link of traced.filter((path) => !files.some((file) => file.path === path))) {
    const target = await read(link);
    if (target === undefined || target.cut) continue;
    const size = Buffer.byteLength(target.text);
    for (const file of files.filter(({ bytes = size }) => bytes === size || bytes === size + BOM_BYTES))
      if ((await readRawFile(file)).trim() === target.text.trim()) traced.push(file.path);
  }
  const isIncomplete = tree.cut || roots.length > MAX_TRACED_RULES;
  return [
    ...traced.filter((path) => !isRulePath(path)).map((path) => path.toLowerCase()),
    ...(isIncomplete ? [ANY_IMPORT] : []),
  ];
}
