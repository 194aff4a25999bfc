import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { hasTooManyAlternatives, MAX_ALTERNATIVES } from '#roles/text/patterns/search-glob.ts';
import { loadFileRules } from '../../../context/gate/file-rules.ts';
import type { FileView } from '../../../context/task/file-view.ts';
import type { ToolContext } from '../../../context/task/tool-context.ts';
import type { ToolRefusal } from '../../../context/task/tool-refusal.ts';
import { defineTool, type TextResult, type Tool } from '../../../context/tools/tool.ts';
import { viewCommit } from './view-files.ts';

/** A line break would begin another pattern, and no argument of a process can hold NUL. */
export const OneLineSchema = z
  .string()
  .max(1_000)
  .refine((text) => !text.includes('\n') && !text.includes('\0'), { message: 'must be a single line' });

export const PathSchema = OneLineSchema.overwrite((path) => path.replace(/^\.\/|\/$/g, ''))
  // Keeps the path from leading to another URL of the forge.
  .refine((path) => path.split(/[\\/]/).every((part) => part !== '..' && part !== '.' && part !== ''), {
    message: 'must be relative to the repository root, without . or .. segments',
  });

/** A file, a directory or a glob. */
export const PlaceSchema = OneLineSchema.refine((glob) => !hasTooManyAlternatives(glob), {
  message: `may have at most ${MAX_ALTERNATIVES} alternatives in braces`,
});

export const LineSchema = z.int().min(1).max(1_000_000);

export type FileOutcome = TextResult | ToolRefusal;

/** The same for a path that only matches excluded files, whose names are private too. */
export const NO_FILE_REFUSAL: ToolRefusal = {
  refusal:
    'No file matches this path. Paths start at the repository root; for a directory at any depth use **/name/**.',
};

export function refuseExcluded(path: string): ToolRefusal {
  return { refusal: `${path} is excluded by the settings of the repository.` };
}

export interface FileContext extends ToolContext {
  readonly files: FileView;
  /** False for files that the repository's settings exclude. */
  readonly isReadable: (path: string) => boolean;
}

/** Defines a tool that reads the files that its agent sees. */
export function defineFileTool<A>(
  description: string,
  schema: z.ZodType<A>,
  read: (args: A, context: FileContext) => Promise<FileOutcome>,
): Tool {
  return defineTool({
    access: 'read',
    description,
    arguments: schema,
    run: async (args, toolContext) => {
      const ref = await resolveRef(toolContext);
      if (ref === undefined)
        return { refusal: 'The tag of this release was not found in the repository.', isUnreadable: true };
      return read(args, await createFileContext({ ...toolContext, ref }));
    },
  });
}

/** A tag is read by its commit, because a branch may have the same name. */
async function resolveRef({
  repository,
  ref,
  tag,
  forge,
  share = UNSHARED,
  signal,
}: ToolContext): Promise<string | undefined> {
  if (tag === undefined || forge?.activity === undefined) return ref;
  const run = async (signal: AbortSignal) => (await forge.activity?.({ repository }, signal))?.resolve(tag);
  return share({ key: `tag ${repository} ${tag}`, of: 'branches', run }, signal);
}

export async function createFileContext(toolContext: ToolContext): Promise<FileContext> {
  const { isReadable } = await loadFileRules(toolContext);
  return { ...toolContext, files: toolContext.workingFiles ?? viewCommit(toolContext), isReadable };
}

/** Reports a failure, such as a bad pattern or a rejected fetch, to the model. The task waits for an outage. */
export async function refuseGitFailure(
  read: Promise<FileOutcome>,
  { redact, signal }: ToolContext,
): Promise<FileOutcome> {
  try {
    return await read;
  } catch (error) {
    if (signal.aborted || isUnavailable(error) || !(error instanceof MeshError)) throw error;
    return {
      refusal: `The read failed: ${JSON.stringify(redact(error.message))}`,
      isUnreadable: !isFaultOfCall(error),
    };
  }
}

/** Whether the pattern is invalid, or the path or line does not exist. */
function isFaultOfCall({ facts: { what, problem } }: MeshError): boolean {
  return what === 'grep -e' || /^fatal: (?:There is no path |file .* has only \d+ lines?$)/m.test(String(problem));
}
