import { runWithTimeout } from '#lib/timeout.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import type { SourceReply } from '#protocols/wire/source-frames.ts';
import type { OwnCommits } from '#roles/ports/code/own-commits.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { gateForge } from '../../context/gate/gate-forge.ts';
import { gateGit, type SealedGit } from '../../context/gate/gate-git.ts';
import { loadSettingsWithProblems, requireReviewedPaths } from '../../context/settings/repository-settings.ts';
import { maskText } from '../../context/tools/node-tool.ts';
import { type CodeQuery, RevisionSchema } from '../../runtime/tools/code-tools.ts';
import { createFileContext } from '../../runtime/tools/files/file-tool.ts';
import { searchLines } from '../../runtime/tools/files/grep.ts';
import { readLines } from '../../runtime/tools/files/read-file.ts';
import { refuseUnlisted, servesRepository } from './listed.ts';
import { listChanges, maskPaths, type RangeContext, readDiff, shorten } from './read-range.ts';
import { readVersion } from './tags.ts';

export interface CodeReaderParts {
  readonly self: NodeCard;
  readonly forge: SealedForge;
  readonly reviewDefaults: ReviewDefaults;
  readonly git: SealedGit;
  readonly ownCommits: OwnCommits;
  readonly redact: Redact;
  readonly runtime: Pick<Runtime, 'after'>;
}

export const CODE_READ_TIMEOUT_MS = 60_000;
/** Lines of a file if the call names no last line. */
const DEFAULT_FILE_LINES = 200;
export const MAX_SIMILAR_TAGS = 20;
const MAX_PROBLEM_CHARS = 600;

/**
 * Executes a call of a code tool with this node's forge credential: only in a repository that this node lists, only at
 * its own commits, and without the files that its default branch excludes (T11). A failure becomes a refusal, because
 * an investigation does not wait for a forge.
 */
export async function readCode(
  repository: string,
  query: CodeQuery,
  signal: AbortSignal,
  parts: CodeReaderParts,
): Promise<SourceReply> {
  const { self, redact, runtime } = parts;
  if (!servesRepository(self, repository)) return refuseUnlisted(repository, self.name);
  const limits = { ms: CODE_READ_TIMEOUT_MS, signal };
  try {
    return await runWithTimeout((within) => execute(repository, query, within, parts), limits, runtime);
  } catch (error) {
    signal.throwIfAborted();
    const { message, fix, code } = asMeshError(error);
    const problem = maskText(code === 'internal' ? String(error) : `${message}. ${fix}`, redact);
    const quoted = JSON.stringify(problem.slice(0, MAX_PROBLEM_CHARS));
    return { refusal: `${self.name} cannot read ${repository}, so its code is unknown: ${quoted}` };
  }
}

async function execute(
  repository: string,
  query: CodeQuery,
  signal: AbortSignal,
  parts: CodeReaderParts,
): Promise<SourceReply> {
  const names = 'commit' in query ? [query.commit] : [query.from, query.to];
  const shas = await parts.ownCommits.resolve(repository, names, signal);
  const [from, to] = [shas[0], shas.at(-1)];
  if (from === undefined || to === undefined) {
    const unknown = names.filter((_, index) => shas[index] === undefined);
    const advice =
      (await suggestTags(repository, unknown, signal, parts)) ??
      'It may belong to another repository, a fork or a deleted branch. A hash needs at least 7 digits, and must be unique.';
    return {
      refusal: `No branch or tag of ${repository} has a commit ${unknown.join(' or ')}. ${advice}`,
    };
  }
  const context = await createContext(repository, to, signal, parts);
  if (query.kind === 'changes') return listChanges({ from, to }, query, context);
  if (query.kind === 'diff') return readDiff({ from, to }, query, context);
  const files = await createFileContext(context);
  const outcome =
    query.kind === 'search'
      ? await searchLines(query, files, 'code_grep')
      : await readLines({ ...query, toLine: chooseLastLine(query) }, files, 'Search it with code_grep.');
  if ('refusal' in outcome) return outcome;
  const paths = maskPaths([...new Set(outcome.places?.map(({ path }) => path))], context);
  const lines =
    query.kind === 'file'
      ? outcome.places?.map(({ path, from, to }) => ({ path: maskText(path, parts.redact), from, to }))
      : undefined;
  return {
    text: `${repository} at ${shorten(to)}.\n${outcome.text}`,
    read: { kind: query.kind, repository, to, paths, lines },
  };
}

/** Names the tags that have the same versions. None is chosen here, because it may be that of another component. */
async function suggestTags(
  repository: string,
  names: readonly string[],
  signal: AbortSignal,
  { ownCommits, redact }: CodeReaderParts,
): Promise<string | undefined> {
  const versions = names.flatMap((name) => readVersion(name) ?? []);
  if (versions.length === 0) return undefined;
  const tags = (await ownCommits.listTags(repository, signal)).filter(
    (tag) => versions.includes(readVersion(tag) ?? '') && RevisionSchema.safeParse(tag).success,
  );
  if (tags.length === 0) return undefined;
  const shown = JSON.stringify(tags.slice(0, MAX_SIMILAR_TAGS).map((tag) => maskText(tag, redact)));
  const more = tags.length > MAX_SIMILAR_TAGS ? ` and ${tags.length - MAX_SIMILAR_TAGS} more` : '';
  return `Similar tags: ${shown}${more}. Do not use the tags of another component.`;
}

function chooseLastLine({
  fromLine = 1,
  toLine = 0,
}: {
  readonly fromLine?: number;
  readonly toLine?: number;
}): number {
  return toLine >= fromLine ? toLine : fromLine + DEFAULT_FILE_LINES - 1;
}

/** @throws MeshError `exclusions-unknown` */
async function createContext(
  repository: string,
  ref: string,
  signal: AbortSignal,
  { self, forge, git, ownCommits, redact, reviewDefaults }: CodeReaderParts,
): Promise<RangeContext> {
  const settings = await loadSettingsWithProblems({ repository, forge, reviewDefaults, signal });
  const patterns = requireReviewedPaths(settings, repository);
  // A cause may lie outside the paths that are reviewed, so every path is selected.
  const reviewedPaths = async () => ['**', ...patterns];
  const readOnly = { isPullRequest: false, since: '', labels: [], by: { general: '', cluster: self.cluster } };
  const ports = { forge: gateForge(forge, reviewedPaths), git: gateGit(git, reviewedPaths) };
  return { ...readOnly, ...ports, repository, ref, ownCommits, redact, reviewDefaults, reviewedPaths, signal };
}
