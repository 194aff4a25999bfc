import * as z from 'zod';
import { MeshError } from '../../../protocols/errors.ts';
import type { GitReader, GrepQuery } from '../../ports/code/git-reader.ts';
import { maskMatches } from '../code/mask-matches.ts';
import type { SearchRefusal } from '../context/code-search.ts';
import { createReadableFilter } from '../context/reviewed-paths.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { EXCLUDED_NOTE, LineSchema, PathSchema } from './read-tools.ts';
import { defineTool, type TextResult } from './tool.ts';
import { countFitting, formatListResult, formatTextResult } from './tool-result.ts';

const MAX_MATCHES = 80;
const MAX_COMMITS = 10;
/** A line break would begin another pattern, and no argument of a process can hold NUL. */
const isOneLine = (text: string) => !text.includes('\n') && !text.includes('\0');
const ONE_LINE = { message: 'must be a single line' };

export const NO_MATCH = 'No line matches.';

export const GrepArgumentsSchema = z.strictObject({
  pattern: z.string().min(1).max(500).refine(isOneLine, ONE_LINE),
  regex: z.boolean().optional(),
  ignoreCase: z.boolean().optional(),
  path: z.string().max(1_000).refine(isOneLine, ONE_LINE).optional(),
  skip: z.int().min(0).max(1_000_000).optional(),
});

export const GREP = defineTool({
  access: 'read',
  description:
    'Finds every line with an exact text, or a Perl regex, in the repository with the change applied. Use it for callers and definitions. path: a file, directory or glob.',
  arguments: GrepArgumentsSchema,
  run: (args, toolContext) => grepHead(toGrepQuery(args), args.skip ?? 0, toolContext),
});

export function toGrepQuery({
  pattern,
  regex,
  ignoreCase = false,
  path = '',
}: z.infer<typeof GrepArgumentsSchema>): Omit<GrepQuery, 'repository' | 'ref'> {
  // Models write the root in many ways.
  const below = path.replace(/^\.?(\/|$)/, '');
  return { pattern, ignoresCase: ignoreCase, paths: below === '' ? [] : [below], syntax: regex ? 'regex' : 'fixed' };
}

/** Returns one page of the matches outside exclusions, with their total. */
export async function grepHead(
  query: Omit<GrepQuery, 'repository' | 'ref'>,
  skip: number,
  toolContext: ToolContext,
  reader: Pick<GitReader, 'grep' | 'readFiles'> | undefined = toolContext.git,
): Promise<TextResult | SearchRefusal> {
  const { repository, ref, redact, signal } = toolContext;
  const isReadable = await createReadableFilter(toolContext);
  return readWithGit(reader, toolContext, async (git) => {
    const { sha, items, cut } = await git.grep({ ...query, repository, ref }, signal);
    const readable = new Set([...new Set(items.map(({ path }) => path))].filter(isReadable));
    const matches = items.filter(({ path }) => readable.has(path));
    if (matches.length === 0 && !cut) return { text: NO_MATCH };
    const total = `${cut ? 'at least ' : ''}${matches.length}`;
    const incomplete = cut ? ['The search did not cover all files. Narrow it down.'] : [];
    const page = matches.slice(skip, skip + MAX_MATCHES);
    if (page.length === 0) return { refusal: [`There are ${total} matches.`, ...incomplete].join(' ') };
    const texts = await git.readFiles({ repository, ref: sha, paths: page.map(({ path }) => path) }, signal);
    const lines = maskMatches(page, texts, { redact, sought: query.pattern }).map(
      ({ path, line, text }) => `${path}:${line}: ${text}`,
    );
    const shown = lines.slice(0, Math.max(1, countFitting(lines)));
    const last = skip + shown.length;
    const notes = [
      `Matches ${skip + 1} to ${last} of ${total}; files: ${readable.size}.`,
      ...(last < matches.length ? [`Continue with grep and skip ${last}.`] : []),
      ...incomplete,
    ];
    // Already masked. Masking again would mistake `password.ts:12` for a secret.
    return { text: formatTextResult('MATCHES', shown.join('\n'), (text) => text, notes) };
  });
}

export const LINE_HISTORY = defineTool({
  access: 'read',
  description: 'Lists the commits that changed a line, or the lines up to toLine, newest first, with date and message.',
  arguments: z.strictObject({
    path: PathSchema.refine(isOneLine, ONE_LINE),
    line: LineSchema,
    toLine: LineSchema.optional(),
  }),
  run: async ({ path, line, toLine = line }, toolContext) => {
    const { repository, ref, redact, signal } = toolContext;
    if (!(await createReadableFilter(toolContext))(path)) return { refusal: `${path} ${EXCLUDED_NOTE}.` };
    return readWithGit(toolContext.git, toolContext, async (git) => {
      const query = { repository, ref, path, from: line, to: Math.max(line, toLine), limit: MAX_COMMITS };
      const { items, cut } = await git.lineHistory(query, signal);
      const commits = items.map(({ sha, date, message }) => ({ commit: sha.slice(0, 10), date, message }));
      const notes = cut ? ['The history is truncated: older commits may have changed these lines too.'] : [];
      return { text: formatListResult('COMMITS', commits, redact, { kept: 'newest', notes }) };
    });
  },
});

/** Reports a failure, such as a bad pattern or a failed fetch, to the model. The task can continue without git. */
async function readWithGit<G>(
  git: G | undefined,
  { redact, signal }: ToolContext,
  read: (git: G) => Promise<TextResult | SearchRefusal>,
): Promise<TextResult | SearchRefusal> {
  if (git === undefined) return { refusal: 'This node cannot read repositories.' };
  try {
    return await read(git);
  } catch (error) {
    if (signal.aborted || !(error instanceof MeshError)) throw error;
    return { refusal: `The read failed: ${JSON.stringify(redact(error.message))}` };
  }
}
