import { join } from 'node:path';
import type { HandlerParts } from '#agents/handlers.ts';
import { IndexedCodeSearch } from '#agents/runtime/tools/code-search.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { GitDirectories } from '../../adapters/git/reader/git-directories.ts';
import type { Embedder } from '../../adapters/git/retrieval/embeddings.ts';
import type { WorkspacesOptions } from '../../adapters/sandbox/workspace/git-workspaces.ts';
import type { Sandboxes } from '../../adapters/sandbox/workspace/sandbox.ts';
import type { Config } from '../config/config.ts';
import type { ComposedPlatforms } from './platform.ts';

/** Maps the values of `sandbox.packages`. */
const PACKAGE_ACCESS = { on: 'all', npm: 'npm', off: 'none' } as const;

/** Returns what the installations of a workspace may download. */
export function toPackageOptions({ sandbox }: Config): Pick<WorkspacesOptions, 'packages' | 'registries'> {
  return { packages: PACKAGE_ACCESS[sandbox.packages], registries: sandbox.registries };
}

export type RepositoryAccess = Pick<HandlerParts, 'search' | 'git' | 'workspaces' | 'syntax'>;

interface RepositoryAccessParts {
  readonly platform: ComposedPlatforms;
  readonly sandbox: Sandboxes | undefined;
  readonly runtime: Runtime;
  readonly redact: Redact;
}

/**
 * Gives generals access to a repository's code, and developers a workspace to build in. Empty without credentials.
 * Modules are loaded only where they are used.
 */
export async function composeRepositoryAccess(
  config: Config,
  { platform: { of, client, clones }, sandbox, runtime, redact }: RepositoryAccessParts,
): Promise<RepositoryAccess> {
  if (client === undefined) return {};
  const siteUrlOf = (repository: string) => of(repository).addresses.siteUrl;
  const { search, git, syntax } = await composeCodeReaders(config, clones, { runtime, redact });
  if (sandbox === undefined) return { search, git, syntax };
  const { GitWorkspaces } = await import('../../adapters/sandbox/workspace/git-workspaces.ts');
  // An App that only proves has no write permission to request.
  const access = config.effects.pullRequests === 'on' ? 'write' : 'read';
  const workspaces = new GitWorkspaces(
    { dir: join(config.node.dataDir, 'workspaces'), siteUrlOf, ...toPackageOptions(config) },
    {
      sandbox,
      credentials: (repository) => client.git.credentials(repository, access),
      privateAccess: { forge: client.forge, credentials: (repository) => client.git.credentials(repository, 'read') },
    },
  );
  return { search, git, syntax, workspaces };
}

/** Composes the code readers and parsers. Nothing is fetched or indexed before it is needed. */
export async function composeCodeReaders(
  config: Config,
  directories: GitDirectories,
  { runtime, redact }: Pick<RepositoryAccessParts, 'runtime' | 'redact'>,
): Promise<Omit<RepositoryAccess, 'workspaces'>> {
  const { CodeRetrieval } = await import('../../adapters/git/retrieval/code-retrieval.ts');
  const { Grammars } = await import('../../adapters/git/retrieval/grammars.ts');
  const { GrammarSyntax } = await import('../../adapters/git/retrieval/syntax.ts');
  const { GitSources } = await import('../../adapters/git/git-sources.ts');
  const { CommitReader } = await import('../../adapters/git/reader/commit-reader.ts');
  const grammars = new Grammars();
  const embedder = await composeEmbedder(config);
  const onDegraded = (problem: string) =>
    runtime.log.warn({ problem }, 'embeddings are unavailable; searching code without them');
  const retrieval = new CodeRetrieval(
    {},
    { grammars, ...(embedder && { embeddings: { embedder, redact }, onDegraded }) },
  );
  const search = new IndexedCodeSearch({ sources: new GitSources(directories), retrieval, runtime });
  return { search, git: new CommitReader(directories), syntax: new GrammarSyntax({ grammars }) };
}

/** OpenAI's URL, the default of `model.baseUrl`. */
const DEFAULT_BASE_URL = 'https://api.openai.com/v1';

/** Undefined unless embeddings are enabled. Without their own URL or key, they use those of `model`. */
export async function composeEmbedder({
  embeddings,
  model,
}: Pick<Config, 'embeddings' | 'model'>): Promise<Embedder | undefined> {
  if (embeddings.enabled === 'off') return undefined;
  const { OpenAiEmbedder } = await import('../../adapters/git/retrieval/embeddings.ts');
  const hasOwn = embeddings.baseUrl !== undefined || embeddings.apiKey !== undefined;
  const { baseUrl = DEFAULT_BASE_URL, apiKey } = hasOwn ? embeddings : model;
  const { name, timeout: timeoutMs } = embeddings;
  return new OpenAiEmbedder({ baseUrl, model: name, timeoutMs, apiKey });
}
