import * as z from 'zod';
import { compareText } from '../../../protocols/ids.ts';
import type { Forge, ForgeCheck } from '../../ports/forge.ts';
import type { Refusal } from '../context/code-search.ts';
import { readableIn } from '../context/reviewed-paths.ts';
import { numberedThing, type Site } from '../context/tool-context.ts';
import { type Told, type Tool, toolOf } from './tool.ts';
import { countFitting, toldJson, toldLines, toldList, toldText } from './tool-result.ts';

const NOTHING = z.strictObject({});
export const PathSchema = z
  .string()
  .min(1)
  .max(1_000)
  // Keeps the path from leading to another URL of the forge.
  .refine((path) => path.split(/[\\/]/).every((part) => part !== '..' && part !== '.' && part !== ''), {
    message: 'is not a path below the repository’s root without . and ..',
  });

/** Comments returned by one call; the newest matter most. */
const MAX_COMMENTS = 50;
const MAX_PATHS = 400;
const MAX_LINES = 600;
const NOT_ALL = 'The forge did not list all of them.';
const LEFT_OUT = 'is excluded by the settings of the repository';

export const NO_NUMBER: Refusal = { refusal: 'This event is not about an issue or pull request.' };

/** Defines a tool that reads the forge. Anything missing is reported to the model, not thrown. */
export function reading<A>(
  description: string,
  schema: z.ZodType<A>,
  read: (given: A, site: Site, forge: Forge) => Promise<string | Told | Refusal>,
): Tool {
  return toolOf({
    access: 'read',
    description,
    arguments: schema,
    run: async (given, site) => {
      if (site.forge === undefined) return { refusal: 'This node cannot read the forge.' };
      const found = await read(given, site, site.forge);
      return typeof found === 'string' ? { text: found } : found;
    },
  });
}

export const READ_FILE = reading(
  'Reads a file of the repository with the change of the event applied. Long files come in parts: give the line to start from.',
  z.strictObject({ path: PathSchema, fromLine: z.int().min(1).max(1_000_000).optional() }),
  async ({ path, fromLine = 1 }, site, forge) => {
    const { repository, ref, redact, signal } = site;
    if (!(await readableIn(site))(path)) return { refusal: `${path} ${LEFT_OUT}.` };
    const file = await forge.file({ repository, path, ref }, signal);
    if (file === undefined) return { refusal: `There is no file ${path}.` };
    if (file.cut) return { refusal: `${path} is not a text file, or is larger than a megabyte.` };
    return toldLines(file.text, { from: fromLine, maxLines: MAX_LINES }, redact);
  },
);

export const LIST_PATHS = reading(
  'Lists the paths of files in the repository, or only those below a folder.',
  z.strictObject({ below: PathSchema.optional() }),
  async ({ below }, site, forge) => {
    const { repository, ref, redact, signal } = site;
    const { items: all, cut } = await forge.paths({ repository, ref }, signal);
    const items = all.filter(await readableIn(site));
    const paths = below === undefined ? items : items.filter((path) => path.startsWith(`${below.replace(/\/$/, '')}/`));
    const shown = paths.slice(0, countFitting(paths.slice(0, MAX_PATHS).map(redact)));
    const notes = [
      ...(shown.length < paths.length
        ? [`The first ${shown.length} of ${paths.length}: name a folder to see more.`]
        : []),
      ...(cut ? [NOT_ALL] : []),
    ];
    return toldText('PATHS', shown.join('\n'), redact, notes);
  },
);

export const READ_ISSUE = reading(
  'Reads the current state of the issue or pull request of the event: title, text, state, labels, author.',
  NOTHING,
  async (_given, site, forge) => {
    const at = numberedThing(site);
    if (at === undefined) return NO_NUMBER;
    const thing = site.isPullRequest ? await forge.pullRequest(at, site.signal) : await forge.issue(at, site.signal);
    return toldJson('ISSUE', thing, site.redact);
  },
);

export const READ_COMMENTS = reading(
  'Reads the comments of people and agents on the issue or pull request of the event and on the lines of its change, oldest first.',
  NOTHING,
  async (_given, site, forge) => {
    const at = numberedThing(site);
    if (at === undefined) return NO_NUMBER;
    const below = await forge.comments(at, site.signal);
    const onLines = site.isPullRequest ? await forge.reviewComments(at, site.signal) : { items: [], cut: false };
    const all = [...below.items, ...onLines.items].sort((a, b) => compareText(a.createdAt, b.createdAt));
    return toldList('COMMENTS', all.toReversed(), site.redact, {
      maxItems: MAX_COMMENTS,
      kept: 'newest',
      isReversed: true,
      notes: below.cut || onLines.cut ? [NOT_ALL] : [],
    });
  },
);

export const READ_CHECKS = reading(
  'Reads the checks and commit statuses of the commit that the event is about, only the latest of each name, failed ones first.',
  NOTHING,
  async (_given, { repository, sha, redact, signal }, forge) => {
    if (sha === undefined) return { refusal: 'This event names no commit.' };
    const { items, cut } = await forge.checks({ repository, sha }, signal);
    const ranked = items.toSorted((a, b) => rankOf(a) - rankOf(b));
    return toldList('CHECKS', ranked, redact, { kept: 'first', notes: cut ? [NOT_ALL] : [] });
  },
);

/** Failed checks come first, then those that still run. */
function rankOf({ conclusion }: ForgeCheck): number {
  if (conclusion === undefined) return 1;
  return ['success', 'neutral', 'skipped'].includes(conclusion) ? 2 : 0;
}

export const SEARCH_CODE = toolOf({
  access: 'read',
  description:
    'Searches the default branch of the repository for the code that a question is about. Returns paths and the functions that match best.',
  arguments: z.strictObject({ query: z.string().min(2).max(500), limit: z.int().min(1).max(20).optional() }),
  run: async ({ query, limit = 8 }, site) => {
    const { repository, branch, search, redact, signal } = site;
    if (search === undefined) return { refusal: 'This node cannot read repositories.' };
    const isReadable = await readableIn(site);
    const found = await search.search({ repository, branch, isReadable }, { query, limit }, signal);
    if ('refusal' in found) return found;
    // The index may be older than the settings.
    const shown = found.filter(({ path }) => isReadable(path));
    return { text: toldList('PLACES', shown, redact, { kept: 'best' }) };
  },
});
