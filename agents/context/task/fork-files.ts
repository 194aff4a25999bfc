import type { ChangedFile, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { classifyUnnamed } from '#roles/text/diff/rank.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { isTrustedAuthor } from './author-trust.ts';
import { judgeLockFiles } from './lock-files.ts';
import { readSharedPull } from './step-context.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

const IMAGE_OR_FONT = /\.(a?png|jpe?g|gif|webp|avif|heic|bmp|tiff?|ico|icns|woff2?|[ot]tf|eot)$/i;

/**
 * Whether a task is about a change from a fork. A path is then no proof that a program wrote a file (W12).
 * @throws MeshError while the forge is unavailable
 */
export async function isFromFork(context: ToolContext): Promise<boolean> {
  const { repository, number, isPullRequest, forge, share = UNSHARED, signal } = context;
  if (!isPullRequest || number === undefined || forge === undefined) return false;
  const pull = await unlessRefused(readSharedPull({ repository, number }, forge, context), signal);
  const run = (signal: AbortSignal) => hasForeignBranch(pull, forge, signal);
  return share({ key: `fork ${repository}#${number}`, of: 'subject', run }, signal);
}

/**
 * Whether the branch of a pull request is in a fork, other than a trusted author's own.
 * @param pull undefined if the forge refused it
 */
export async function hasForeignBranch(
  pull: ForgePullRequest | undefined,
  forge: SealedForge,
  signal: AbortSignal,
): Promise<boolean> {
  if (pull === undefined) return true;
  if (pull.head.repository === pull.repository) return false;
  // A member may open a pull request from a fork to which somebody else pushes.
  const owner = pull.head.repository?.split('/').at(-2) ?? pull.author;
  if (owner !== pull.author && owner !== pull.repository.split('/').at(-2)) return true;
  return !(await isTrustedAuthor(pull, forge, signal));
}

/** Whether a binary file passes unread even from a fork: it is an image or a font, or it is deleted. */
export function isHarmless({ path, status, isBinary, mode }: ChangedFile): boolean {
  return isBinary === true && (status === 'removed' || (IMAGE_OR_FONT.test(path) && mode !== 'executable'));
}

/** Marks a fork's files that a model must read: generated and vendored ones, and lock files that no rule can judge. */
export async function nameForkFiles(files: readonly ChangedFile[], context: ToolContext): Promise<ChangedFile[]> {
  const skipped = new Set(files.filter((file) => !file.isBinary && classifyUnnamed(file) !== undefined));
  if (skipped.size === 0 || !(await isFromFork(context))) return [...files];
  const locks = await judgeLockFiles([...skipped], context);
  const needsModel = (file: ChangedFile) => skipped.has(file) && (locks.get(file)?.is ?? 'unclear') === 'unclear';
  return files.map((file) => (needsModel(file) ? { ...file, isNamed: true } : file));
}
