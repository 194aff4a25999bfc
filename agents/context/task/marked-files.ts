import { listDirectories } from '#lib/list-directories.ts';
import { filterInTurns, flatMapInTurns } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { ATTRIBUTES_FILE, MAX_ATTRIBUTES, parseAttributes } from '#roles/text/diff/attributes.ts';
import { hasGeneratedHeader, mayKeepHeader } from '#roles/text/diff/generated-header.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import { MAX_ATTRIBUTE_FILES } from './named-paths.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

/** Each costs a request to the forge, so only the largest changes are worth one. */
export const MAX_HEADER_READS = 20;
export const MIN_HEADER_READ_LINES = 20;

/**
 * Selects the changed files that the base of a pull request marks as generated, in `.gitattributes` or by their header.
 * Nothing is read at the head, so a change cannot mark its own files.
 */
export async function selectMarkedPaths(files: readonly ChangedFile[], context: ToolContext): Promise<Set<string>> {
  const { commits, isPullRequest, markExemptions } = context;
  // A rename could move source under a mark, and new attributes could revoke one.
  const candidates = await filterInTurns(
    files,
    ({ path, previousPath }) => previousPath === undefined && !classifyGenerated(path),
  );
  const editsAttributes = files.some((file) => [file.path, file.previousPath].some(isAttributesFile));
  if (!commits || !isPullRequest || !markExemptions || editsAttributes || candidates.length === 0) return new Set();
  const base = openBase(commits.base, context);
  const attributes = await loadGeneratedAttributes(candidates, base);
  if (attributes === undefined) return new Set();
  const decided = await flatMapInTurns(candidates, (file) => [
    { file, last: attributes.findLast(({ matches }) => matches(file.path)) },
  ]);
  const countLines = ({ additions, deletions }: ChangedFile) => additions + deletions;
  const undecided = decided.flatMap(({ file, last }) => (last === undefined ? file : []));
  const isWorthReading = (file: ChangedFile) => countLines(file) >= MIN_HEADER_READ_LINES && mayKeepHeader(file);
  const byHeader = (await filterInTurns(undecided, isWorthReading))
    .sort((a, b) => countLines(b) - countLines(a))
    .slice(0, MAX_HEADER_READS)
    .map(async ({ path }) => ((await base.hasHeader(path)) ? [path] : []));
  const byAttribute = decided.flatMap(({ file, last }) => (last?.isSet ? file.path : []));
  return new Set([...byAttribute, ...(await Promise.all(byHeader)).flat()]);
}

function isAttributesFile(path = ''): boolean {
  return `/${path}`.endsWith(`/${ATTRIBUTES_FILE}`);
}

/** The reads return undefined if the forge refuses them, or has only a part. */
function openBase(ref: string, { repository, forge, share = UNSHARED, signal }: ToolContext) {
  const read = <T>(name: string, run: (signal: AbortSignal) => Promise<T>) =>
    unlessRefused(share({ key: `marks ${repository} ${ref} ${name}`, of: 'branches', run }, signal), signal);
  const readText = async (path: string, signal: AbortSignal) => {
    const file = await forge?.file({ repository, path, ref }, signal);
    return file?.cut === false ? file.text : undefined;
  };
  return {
    listAttributeFiles: () =>
      read('', async (signal) => {
        const tree = await forge?.paths({ repository, ref }, signal);
        return tree?.cut === false ? tree.items.filter(isAttributesFile) : undefined;
      }),
    readText: (path: string) => read(path, (signal) => readText(path, signal)),
    hasHeader: (path: string) => read(path, async (signal) => hasGeneratedHeader((await readText(path, signal)) ?? '')),
  };
}

/** Those of outer directories come first. Undefined unless all were read, because any of them may revoke a mark. */
async function loadGeneratedAttributes(files: readonly ChangedFile[], base: ReturnType<typeof openBase>) {
  const directories = new Set(await flatMapInTurns(files, ({ path }) => listDirectories(path)));
  const existing = (await base.listAttributeFiles())?.map((path) => path.slice(0, -ATTRIBUTES_FILE.length));
  const above = existing?.filter((each) => directories.has(each)).sort((a, b) => a.length - b.length);
  if (above === undefined || above.length > MAX_ATTRIBUTE_FILES) return undefined;
  const texts = await Promise.all(above.map((directory) => base.readText(directory + ATTRIBUTES_FILE)));
  const all = above.flatMap((directory, i) => parseAttributes(texts[i] ?? '', directory));
  const generated = all.filter(({ name }) => name === 'generated');
  return texts.includes(undefined) || generated.length > MAX_ATTRIBUTES ? undefined : generated;
}
