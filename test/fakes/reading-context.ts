import { gateForge } from '../../agents/context/gate/gate-forge.ts';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { createLinkedForge } from './linked-forge.ts';

/** Returns the context of a pull request into `release`. Only the default branch has the files. */
export function createReadingContext(
  content: Parameters<typeof createLinkedForge>[0],
  over: Partial<ToolContext> = {},
) {
  const forge = createLinkedForge(content);
  const read = forge.file.bind(forge);
  forge.file = async (query: { path: string; ref?: string }) => (query.ref === 'main' ? read(query) : undefined);
  const commits = { base: 'a'.repeat(40), head: 'b'.repeat(40) };
  return {
    repository: 'acme/app',
    number: 7,
    isPullRequest: true,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    ref: commits.head,
    branch: 'main',
    baseBranch: 'release',
    commits,
    since: '',
    labels: [],
    by: { general: 'code-review-general', cluster: 'eu' },
    redact: maskSecrets,
    signal: new AbortController().signal,
    ...over,
    raw: forge,
    forge: gateForge(forge, over.reviewedPaths ?? (async () => [])),
  };
}
