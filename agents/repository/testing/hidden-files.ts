import { REPOSITORY_SETTINGS_FILE, REPOSITORY_SETTINGS_FILES } from '#protocols/repositories/repository-settings.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import type { Exclusions, FileTree } from '#roles/ports/code/workspace.ts';
import { ATTRIBUTES_FILE, MAX_ATTRIBUTES, parseAttributes } from '#roles/text/diff/attributes.ts';
import { hasGeneratedHeader } from '#roles/text/diff/generated-header.ts';
import { detectLanguage } from '#roles/text/diff/language.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import { matchesPath } from '#roles/text/patterns/path-pattern.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import {
  loadSettingsWithProblems,
  type ReviewSettingsSource,
  requireReviewedPaths,
} from '../../context/settings/repository-settings.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';

/**
 * Returns the rule for what the sandboxes of a repository hide; undefined if they hide nothing. An excluded file is
 * hidden unless each place that excludes it also allows it in tests. Lock, generated and vendored files that only the
 * repository excludes are noise, not secrets, and the project would not build without them, so they stay.
 * @throws MeshError `exclusions-unknown`
 */
export async function loadExclusions(
  source: ReviewSettingsSource & Pick<ToolContext, 'reviewedPaths'>,
): Promise<Exclusions | undefined> {
  const read = await loadSettingsWithProblems(source);
  const settled = requireReviewedPaths(read, source.repository);
  // A change can add exclusions, but cannot allow a file.
  const added = (await source.reviewedPaths?.())?.filter((pattern) => !settled.includes(pattern)) ?? [];
  return toExclusions([...(read.layers ?? []), { source: REPOSITORY_SETTINGS_FILE, values: { paths: added } }]);
}

/** Returns that rule for settings that are already loaded. */
export function toExclusions(all: readonly ReviewLayer[]): Exclusions | undefined {
  const layers = all.filter(mayWithhold);
  if (layers.length === 0) return undefined;
  return {
    // The same defaults come from each orchestrator, in an order that changes when one of them is down.
    id: [...new Set(layers.map(toKey))].sort().join(),
    selectHidden: async (tree) => {
      const excluded = tree.paths.filter((path) => layers.some((layer) => withholds(layer, path)));
      const own = excluded.filter((path) => layers.every((layer) => isOfRepository(layer) || !withholds(layer, path)));
      const noise = await selectNoise(own, tree);
      return excluded.filter((path) => !noise.has(path));
    },
  };
}

function toKey(layer: ReviewLayer): string {
  return JSON.stringify([isOfRepository(layer), layer.values.paths, layer.values.allowInTests]);
}

function isOfRepository({ source }: ReviewLayer): boolean {
  return REPOSITORY_SETTINGS_FILES.includes(source);
}

/** An exclusion that is allowed word for word needs no list of files, which a forge may not provide. */
function mayWithhold({ values: { paths = [], allowInTests = [] } }: ReviewLayer): boolean {
  return paths.some((pattern) => pattern.startsWith('!') && !allowInTests.includes(pattern.slice(1)));
}

function withholds({ values: { paths = [], allowInTests = [] } }: ReviewLayer, path: string): boolean {
  return !isPathReadable(paths, path) && !allowInTests.some((pattern) => matchesPath(pattern, path));
}

/** Selects the lock, generated and vendored files: by their path, by `.gitattributes`, or by their header. */
async function selectNoise(paths: readonly string[], tree: FileTree): Promise<ReadonlySet<string>> {
  const noise = new Set(paths.filter((path) => classifyGenerated(path) !== undefined));
  const others = paths.filter((path) => !noise.has(path));
  const attributes = await loadAttributes(others, tree);
  const isMarked = (path: string) => attributes.some((all) => all.findLast(({ matches }) => matches(path))?.isSet);
  for (const path of others.filter(isMarked)) noise.add(path);
  const sources = others.filter((path) => !noise.has(path) && detectLanguage(path) !== undefined);
  for (const [path, text] of await tree.read(sources)) if (hasGeneratedHeader(text)) noise.add(path);
  return noise;
}

/**
 * Returns the rules of `.gitattributes`, grouped by attribute; the last match in a group decides. Returns none if some
 * could not be read or exceed the limit, because a missing rule might say that a file is not generated.
 */
async function loadAttributes(paths: readonly string[], tree: FileTree) {
  const directories = tree.paths
    .filter((path) => `/${path}`.endsWith(`/${ATTRIBUTES_FILE}`))
    .map((path) => path.slice(0, -ATTRIBUTES_FILE.length))
    .filter((directory) => paths.some((path) => path.startsWith(directory)))
    .sort((a, b) => a.length - b.length);
  const texts = await tree.read(directories.map((directory) => directory + ATTRIBUTES_FILE));
  const all = directories.flatMap((each) => parseAttributes(texts.get(each + ATTRIBUTES_FILE) ?? '', each));
  const isComplete = texts.size === directories.length && all.length <= MAX_ATTRIBUTES;
  return isComplete ? [...Map.groupBy(all, ({ name }) => name).values()] : [];
}
