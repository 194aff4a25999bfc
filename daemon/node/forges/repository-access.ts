import { join } from 'node:path';
import { errorMessage } from '../../../protocols/errors.ts';
import type { HandlerParts } from '../../../roles/general/handlers.ts';
import { IndexedCodeSearch } from '../../../roles/general/tools/code-search.ts';
import type { Platforms } from '../../../roles/ports/forge/platform.ts';
import type { Logger, Runtime } from '../../../roles/ports/runtime.ts';
import type { Redact } from '../../../roles/text/secrets/redact.ts';
import type { Config } from '../../config/config.ts';
import type { Embedder } from '../../retrieval/embeddings.ts';
import type { GitDirectories } from '../../workspace/reader/git-directories.ts';
import type { Sandbox } from '../../workspace/sandbox.ts';

/** Maps the values of `sandbox.packages`. */
export const PACKAGE_ACCESS = { on: 'all', npm: 'npm', off: 'none' } as const;

export type RepositoryAccess = Pick<HandlerParts, 'search' | 'git' | 'workspaces' | 'syntax'>;

interface RepositoryAccessParts {
  readonly platform: Platforms;
  readonly sandbox: Sandbox | undefined;
  readonly runtime: Runtime;
  readonly redact: Redact;
}

/**
 * Gives generals access to a repository's code, and developers a workspace to build in. Empty without credentials.
 * Modules are loaded only where they are used.
 */
export async function composeRepositoryAccess(
  config: Config,
  { platform: { of, client }, sandbox, runtime, redact }: RepositoryAccessParts,
): Promise<RepositoryAccess> {
  if (client === undefined) return {};
  const { CloneCache } = await import('../../workspace/reader/clone-cache.ts');
  const siteUrlOf = (repository: string) => of(repository).addresses.siteUrl;
  const clones = new CloneCache(
    { dir: join(config.node.dataDir, 'sources'), siteUrlOf },
    { credentials: (repository) => client.git.credentials(repository, 'read'), clock: runtime },
  );
  const { search, git, syntax } = await composeCodeReaders(config, clones, { runtime, redact });
  if (sandbox === undefined) return { search, git, syntax };
  const { GitWorkspaces } = await import('../../workspace/git-workspaces.ts');
  // An App that only proves has no write permission to request.
  const access = config.effects.pullRequests === 'on' ? 'write' : 'read';
  const workspaces = new GitWorkspaces(
    { dir: join(config.node.dataDir, 'workspaces'), siteUrlOf, packages: PACKAGE_ACCESS[config.sandbox.packages] },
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
  const { CodeRetrieval } = await import('../../retrieval/code-retrieval.ts');
  const { Grammars } = await import('../../retrieval/grammars.ts');
  const { GrammarSyntax } = await import('../../retrieval/syntax.ts');
  const { GitSources } = await import('../../workspace/git-sources.ts');
  const { CommitReader } = await import('../../workspace/reader/commit-reader.ts');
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

/** Undefined if the configuration enables no sandbox, or the machine does not support it. */
export async function composeSandbox(config: Config, log: Pick<Logger, 'warn'>): Promise<Sandbox | undefined> {
  const { enabled } = config.sandbox;
  if (enabled === 'off' || (enabled === 'auto' && config.effects.pullRequests !== 'on')) return undefined;
  const sandbox = await createSandbox(config);
  try {
    await sandbox.check();
    return sandbox;
  } catch (error) {
    log.warn(
      { problem: errorMessage(error) },
      'the sandbox is unavailable; the developer agent cannot run builds or tests',
    );
    return undefined;
  }
}

/** @param hidden directories that no command may see, besides the node's data */
export async function createSandbox({ sandbox, node }: Config, hidden: readonly string[] = []): Promise<Sandbox> {
  const { Sandbox: Bubblewrap } = await import('../../workspace/sandbox.ts');
  const { time: timeMs, memory: memoryBytes, disk: diskBytes, processes } = sandbox;
  return new Bubblewrap({ limits: { timeMs, memoryBytes, diskBytes, processes }, hidden: [node.dataDir, ...hidden] });
}

/** OpenAI's URL, the default of `model.baseUrl`. */
const DEFAULT_BASE_URL = 'https://api.openai.com/v1';

/** Undefined unless embeddings are enabled. Without their own URL or key, they use those of `model`. */
export async function composeEmbedder({
  embeddings,
  model,
}: Pick<Config, 'embeddings' | 'model'>): Promise<Embedder | undefined> {
  if (embeddings.enabled === 'off') return undefined;
  const { OpenAiEmbedder } = await import('../../retrieval/embeddings.ts');
  const hasOwn = embeddings.baseUrl !== undefined || embeddings.apiKey !== undefined;
  const { baseUrl = DEFAULT_BASE_URL, apiKey } = hasOwn ? embeddings : model;
  const { name, timeout: timeoutMs } = embeddings;
  return new OpenAiEmbedder({ baseUrl, model: name, timeoutMs, apiKey });
}
