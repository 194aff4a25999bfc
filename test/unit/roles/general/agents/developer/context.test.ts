import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodeRetrieval } from '../../../../../../daemon/retrieval/code-retrieval.ts';
import { Grammars } from '../../../../../../daemon/retrieval/grammars.ts';
import { loadRepositoryContext } from '../../../../../../roles/general/agents/developer/context.ts';
import type { BaseFile } from '../../../../../../roles/ports/code/workspace.ts';

const file = (path: string, text: string): BaseFile => ({
  path,
  hash: `${path} ${text}`,
  executable: false,
  read: async () => text,
});

const workspaceOf = (...files: BaseFile[]) => ({ baseFiles: async () => files });

test('developer / context / code on one branch is found only there, not by searches of the repository', async () => {
  const retrieval = new CodeRetrieval({}, { grammars: new Grammars() });
  const repository = 'acme/app';
  const main = file('parse.ts', 'export const parse = (text: string) => text;\n');
  await retrieval.update(repository, [main]);
  const onBranch = workspaceOf(
    main,
    file('parse-date.ts', 'export const parseDate = (text: string) => new Date(text);\n'),
  );
  const text = 'parse a date';
  const [branch, other] = await Promise.all([
    loadRepositoryContext({ repository, base: 'feature/dates', text }, { workspace: onBranch, retrieval }),
    loadRepositoryContext({ repository, base: 'main', text }, { workspace: workspaceOf(main), retrieval }),
  ]);
  const pathsOf = (hits: readonly { readonly path: string }[]) => hits.map(({ path }) => path).sort();
  assert.deepEqual(pathsOf(branch.code), ['parse-date.ts', 'parse.ts']);
  assert.deepEqual(pathsOf(other.code), ['parse.ts']);
  assert.deepEqual(pathsOf(await retrieval.search(repository, text, 9)), ['parse.ts']);
});
