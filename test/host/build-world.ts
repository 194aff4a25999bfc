import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadRepositoryFacts } from '../../agents/develop/developer/context.ts';
import { evaluateTestAttempt } from '../../agents/develop/developer/test-run.ts';
import { tryChanges } from '../../agents/develop/developer/workbench.ts';
import { detectTestSuites } from '../../agents/repository/testing/suites.ts';
import { formatTestResults } from '../../agents/repository/testing/summary.ts';
import type { PrivateAccess } from '../../daemon/adapters/git/origin/forge-origin.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import type { Workspace, WorkspaceSpec } from '../../roles/ports/code/workspace.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';

export type Files = Readonly<Record<string, string>>;

export const never = new AbortController().signal;

export interface BuildWorld {
  /** Has the bare repositories. */
  readonly dir: string;
  /** Opens a workspace for a new task; by default of `acme/app`. */
  open(spec?: Partial<WorkspaceSpec>): Promise<Workspace>;
}

/** Serves the repository `acme/app` to workspaces that install packages in real sandboxes. */
export async function withBuilds(
  files: Files,
  body: (world: BuildWorld) => Promise<void>,
  privateAccess?: PrivateAccess,
): Promise<void> {
  needTool('git');
  needTool('bwrap');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-builds-'));
  makeBareRepository(dir, 'acme/app', files);
  const server = await startGitServer(dir);
  const workspaces = new GitWorkspaces(
    { dir: join(dir, 'workspaces'), siteUrlOf: () => server.url, packages: 'all' },
    { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined, privateAccess },
  );
  let tasks = 0;
  const open: BuildWorld['open'] = (spec) =>
    workspaces.open({ key: `task ${tasks++}`, repository: 'acme/app', base: 'main', ...spec }, never);
  try {
    await body({ dir, open });
  } finally {
    await server.close();
    await rm(dir, { recursive: true });
  }
}

/** Returns what a pull request with these files would say about the tests. */
export async function reportTests(workspace: Workspace, changed: Files): Promise<string> {
  const files = Object.entries(changed).map(([path, code]) => ({ path, code, edits: [] }));
  const change = { files, tests: [], remove: [], rest: [], commitMessage: 'Change it', notes: '', confidence: 1 };
  const suites = detectTestSuites(await loadRepositoryFacts(await workspace.baseFiles()));
  const plan = { suites, limits: { keepBytes: 65_536 }, signal: never };
  const parts = { workspace, syntax: new GrammarSyntax({ grammars: new Grammars() }), redact: maskSecrets };
  const { tests, lacking, worse, problems } = await evaluateTestAttempt(
    await tryChanges([change], plan, parts),
    [],
    plan,
    parts,
  );
  assert.deepEqual(problems, []);
  return formatTestResults(tests, lacking, maskSecrets, worse.length > 0);
}
