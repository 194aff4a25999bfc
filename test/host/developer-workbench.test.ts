import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadRepositoryContext } from '../../agents/develop/developer/context.ts';
import type { Change } from '../../agents/develop/developer/form.ts';
import { tryChanges } from '../../agents/develop/developer/workbench.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';

const FILES = {
  'package.json': '{"scripts":{"test":"node --test"},"type":"module"}\n',
  'package-lock.json': '{}',
  'sum.js': 'export const sum = (a, b) => a + b;\n',
  'sum.test.js':
    "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { sum } from './sum.js';\n\ntest('sum', () => assert.equal(sum(1, 2), 3));\n",
};
const TEST =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { mean } from './mean.js';\n\ntest('mean', () => assert.equal(mean([1, 2, 6]), 3));\n";
const change = (files: Change['files'], tests: Change['tests'] = []): Change => ({
  files,
  tests,
  remove: [],
  rest: [],
  commitMessage: 'Add the mean',
  notes: '',
  confidence: 1,
});
const limits = { timeoutMs: 60_000, keepBytes: 8_192 };
const never = new AbortController().signal;

test('host / developer / the first patch fails the real tests of the repository, the second one fixes it, and no leftover stays', async () => {
  needTool('git');
  needTool('bwrap');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-developer-'));
  makeBareRepository(dir, 'acme/app', FILES);
  const server = await startGitServer(dir);
  try {
    const parts = { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined };
    const workspaces = new GitWorkspaces({ dir: join(dir, 'work'), siteUrlOf: () => server.url }, parts);
    const open = () => workspaces.open({ key: 'mm-1', repository: 'acme/app', base: 'main' }, never);
    const grammars = new Grammars();
    const syntax = new GrammarSyntax({ grammars });
    const context = await loadRepositoryContext(await open(), { repository: 'acme/app', signal: never });
    assert.deepEqual(context.conventions.testPatterns, ['….test.js']);
    const { suites } = context;
    const attempt = async (...changes: Change[]) =>
      tryChanges(changes, { suites, limits, signal: never }, { workspace: await open(), syntax, redact: maskSecrets });

    const broken = change([{ path: 'mean.json', code: '{"mean": 0,}\n', edits: [] }]);
    const refused = await attempt(broken);
    assert.equal(refused.outcome, 'refused');

    const wrong = change(
      [
        {
          path: 'mean.js',
          code: "import { sum } from './sum.js';\n\nexport const mean = (all) => all.reduce(sum);\n",
          edits: [],
        },
      ],
      [{ path: 'mean.test.js', code: TEST, edits: [] }],
    );
    const failed = await attempt(wrong);
    const [first] = 'runs' in failed ? failed.runs : [];
    assert.deepEqual(first?.report, { end: 'failed', counts: { passed: 1, failed: 1, skipped: 0 }, exitCode: 1 });
    assert.match(first?.output ?? '', /9 !== 3|expected: 3/);

    const mended = change([
      { path: 'mean.js', code: null, edits: [{ search: 'all.reduce(sum)', replace: 'all.reduce(sum) / all.length' }] },
    ]);
    // The process that continues has the changes, and finds the folder with leftovers in it.
    await (await open()).write('left.test.js', 'throw new Error();\n');
    const passed = await attempt(wrong, mended);
    const ends = 'runs' in passed ? passed.runs.map(({ report }) => report.end) : [];
    assert.deepEqual(ends, ['passed'], JSON.stringify(passed));

    const diff = await (await open()).diff();
    assert.deepEqual(diff.match(/(?<=^\+\+\+ b\/).+/gm), ['mean.js', 'mean.test.js']);
  } finally {
    await server.close();
    await rm(dir, { recursive: true });
  }
});
