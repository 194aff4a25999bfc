import { listDirectories } from '#lib/list-directories.ts';
import { filterInTurns } from '#lib/turns.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { ATTRIBUTES_FILE, type Attribute, limitAttributes, parseAttributes } from '#roles/text/diff/attributes.ts';
import { compileNaming, type PatternLists } from '#roles/text/diff/naming.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

export const MAX_ATTRIBUTE_FILES = 10;
/** For more directories, listing the repository saves requests. */
const MAX_PROBES = 3;

/** Returns the patterns that can name a file for a general. */
export function listNamingPatterns({ reviews }: RepositorySettings, { name, appliesTo }: Manifest): PatternLists {
  const own = reviews.specialists.filter(({ general }) => general === name);
  return [reviews, ...reviews.instructions, ...own, appliesTo].map((each) => each?.paths ?? []);
}

/** Returns the patterns that can name a file that the base marks. Only those that a team wrote count. */
export function listMarkExemptions(settings: RepositorySettings, manifest: Manifest, isOwn: boolean): PatternLists {
  if (!isOwn) return listNamingPatterns(settings, { ...manifest, appliesTo: undefined });
  return [...listNamingPatterns(settings, manifest), ...(manifest.signals ?? []).map(({ paths }) => paths)];
}

/** Selects the lock, generated and vendored files that are read, because the repository or the general names them. */
export async function selectNamedPaths(
  files: readonly { readonly path: string }[],
  toolContext: ToolContext,
): Promise<ReadonlySet<string>> {
  const generated = await filterInTurns(
    new Set(files.map(({ path }) => path)),
    (path) => classifyGenerated(path) !== undefined,
  );
  if (generated.length === 0 || toolContext.namingPatterns === undefined) return new Set();
  const [lists, attributes] = await Promise.all([toolContext.namingPatterns(), loadAttributes(generated, toolContext)]);
  return new Set(await filterInTurns(generated, compileNaming(lists, attributes)));
}

/** Reads the default branch, so that a change cannot decide which of its files are read. */
async function loadAttributes(paths: readonly string[], toolContext: ToolContext): Promise<readonly Attribute[]> {
  const { repository, branch: ref = 'HEAD', forge, share = UNSHARED, signal } = toolContext;
  const read = <T>(name: string, run: (signal: AbortSignal) => Promise<T>) =>
    unlessRefused(share({ key: `attributes ${repository} ${ref} ${name}`, of: 'branches', run }, signal), signal);
  const listFiles = async (signal: AbortSignal) => {
    const tree = await forge?.paths({ repository, ref }, signal);
    return tree?.cut === false ? new Set(tree.items.filter((path) => path.endsWith(ATTRIBUTES_FILE))) : undefined;
  };
  const directories = [...new Set(paths.flatMap(listDirectories))].sort((a, b) => a.length - b.length);
  const existing = directories.length > MAX_PROBES ? await read('', listFiles) : undefined;
  const files = directories
    .filter((directory) => existing?.has(directory + ATTRIBUTES_FILE) ?? true)
    .slice(0, MAX_ATTRIBUTE_FILES)
    .map(async (directory) => {
      const path = directory + ATTRIBUTES_FILE;
      const file = await read(path, async (signal) => forge?.file({ repository, path, ref }, signal));
      return parseAttributes(file?.text ?? '', directory);
    });
  return limitAttributes((await Promise.all(files)).flat());
}
