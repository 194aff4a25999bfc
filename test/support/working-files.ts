import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';
import { viewWorkingCopy } from '../../agents/develop/developer/tools/work-context.ts';
import { WorkingCopy } from '../../agents/develop/developer/tools/working-copy.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import type { Checkout } from './checkout.ts';
import { startGitServer } from './git-server.ts';

/**
 * Returns the context of a developer that works on the last commit of a checkout.
 * @param edits uncommitted texts; null removes a file
 */
export async function openWorkingFiles(
  t: TestContext,
  checkout: Checkout,
  edits: Readonly<Record<string, string | null>>,
  toolContext: ToolContext = checkout.toToolContext(),
): Promise<ToolContext> {
  const server = await startGitServer(checkout.root);
  t.after(() => server.close());
  const { repository, number, redact, signal } = toolContext;
  const workspace = await new GitWorkspaces(
    { dir: join(checkout.root, 'workspaces'), siteUrlOf: () => server.url },
    { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined },
  ).open({ key: 'work', repository, base: 'main' }, signal);
  const entries = Object.entries(edits);
  const draft = {
    edits: entries.flatMap(([path, code]) =>
      code === null ? [] : [{ path, code, edits: [], madeBy: 'command' as const }],
    ),
    remove: entries.flatMap(([path, code]) => (code === null ? [path] : [])),
  };
  const syntax = new GrammarSyntax({ grammars: new Grammars() });
  const copy = await WorkingCopy.open([], draft, { workspace, syntax, redact });
  const pull = number === undefined ? undefined : { number, commits: toolContext.commits };
  return { ...toolContext, workingFiles: viewWorkingCopy(copy, { sha: workspace.baseSha, pull }, toolContext) };
}
