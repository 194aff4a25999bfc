import * as z from 'zod';
import type { SearchHit, Snippet } from '#roles/ports/code/retrieval.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { formatListResult } from '../../context/tools/tool-result.ts';
import { defineFileTool, type FileContext, refuseGitFailure } from './files/file-tool.ts';
import { searchLines } from './files/grep.ts';

/** Enough to see whether a file is worth reading. */
const MAX_HIT_CHARS = 1_200;
/** `taxOf` or `tax_of`, but not `tax`. */
const IDENTIFIER = /^(?=.*(?:[a-z][A-Z]|[A-Za-z]_[A-Za-z]))\w+$/;
const OUTDATED_NOTE = 'The change modifies, moves or removes this file: use read_file.';

export const SEARCH_CODE = defineFileTool(
  'Finds code on the default branch by topic, when you do not know its name. Returns the start of the best-matching functions. For a name or exact text use grep.',
  z.strictObject({ query: z.string().min(2).max(500), limit: z.int().min(1).max(20).optional() }),
  async ({ query, limit = 8 }, toolContext) => {
    const { repository, branch, search, isReadable, redact, signal } = toolContext;
    if (search === undefined) return { refusal: 'This node cannot read repositories.', isUnreadable: true };
    // A query for an identifier should find its uses, including those in the change, which is not indexed.
    if (IDENTIFIER.test(query)) {
      const exact = await refuseGitFailure(searchLines({ pattern: query }, toolContext), toolContext);
      if ('text' in exact && exact.places !== undefined) return exact;
    }
    const found = await search.search({ repository, branch, isReadable }, { query, limit }, signal);
    if ('refusal' in found) return found;
    const changed = await listChangedPaths(toolContext);
    // The index may be older than the settings.
    const hits = found.filter(({ path }) => isReadable(path));
    const shown = hits.map((hit) =>
      changed.has(hit.path) ? { path: hit.path, note: OUTDATED_NOTE } : shortenHit(hit),
    );
    const notes = toolContext.sha === undefined ? [] : ['From the default branch, without the change.'];
    if (toolContext.tag !== undefined) notes.push('From the default branch, which may differ from the release.');
    const places = shown.flatMap((hit) =>
      'snippets' in hit ? hit.snippets.map(({ from, to }) => ({ path: hit.path, from, to })) : [],
    );
    return { text: formatListResult('PLACES', shown, redact, { kept: 'best', notes }), places };
  },
);

async function listChangedPaths({ forge, files, signal }: FileContext): Promise<ReadonlySet<string>> {
  const changes = await unlessRefused(forge && files.listChanges(), signal);
  return new Set(changes?.items.flatMap(({ path, previousPath }) => [path, previousPath ?? path]));
}

function shortenHit({ path, snippets }: SearchHit) {
  return { path, snippets: snippets.map((snippet) => shortenSnippet(snippet, MAX_HIT_CHARS / snippets.length)) };
}

/** Truncates only between lines, because a partial secret is not recognised. */
function shortenSnippet(snippet: Snippet, maxChars: number): Snippet {
  const { from, text } = snippet;
  if (text.length <= maxChars) return snippet;
  const shown = text.slice(0, Math.max(0, text.lastIndexOf('\n', maxChars)));
  return { from, to: from + shown.split('\n').length - 1, text: shown };
}
