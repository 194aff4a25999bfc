// Real programs as a service gets them, judged by parsers other than the one that masking uses.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseSync } from 'vite';
import { maskFile } from '../../../agents/services/mask-file.ts';
import { Grammars } from '../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../daemon/adapters/git/retrieval/syntax.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { pythonWithAgents } from './python.ts';

const MIN_FILES = 250;
const syntax = new GrammarSyntax({ grammars: new Grammars() });

/** Masks the files of packages, and checks that each keeps its number of lines. */
async function maskPackages(dir: string, pattern: string) {
  const files = [];
  for (const path of globSync(pattern, { cwd: dir })) {
    const text = readFileSync(join(dir, path), 'utf8');
    const { content: masked = '' } = await maskFile(path, { content: text }, maskSecrets, syntax);
    assert.equal(masked.split('\n').length, text.split('\n').length, path);
    files.push({ path, text, masked });
  }
  assert.ok(files.length >= MIN_FILES, `only ${files.length} files`);
  assert.ok(
    files.some(({ text }) => maskSecrets(text) !== text),
    'no file has anything that looks like a secret',
  );
  return files;
}

test('services / masking adds no syntax error or undefined name to Python libraries', async (t) => {
  const python = await pythonWithAgents();
  const packages = execFileSync(python, ['-c', 'import site; print(site.getsitepackages()[0])'], { encoding: 'utf8' });
  const files = await maskPackages(
    packages.trim(),
    '{google/auth,google/oauth2,requests,urllib3,httpx,httpcore,starlette,cryptography}/**/*.py',
  );
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-masked-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const lint = (version: 'text' | 'masked') => {
    for (const file of files) writeFileSync(join(dir, file.path.replaceAll('/', '-')), file[version]);
    const flags = ['--isolated', '--quiet', '--no-cache', '--exit-zero', '--select=E9,F', '--output-format=json'];
    const found = JSON.parse(
      execFileSync(python, ['-m', 'ruff', 'check', ...flags, dir], { encoding: 'utf8', maxBuffer: 2 ** 26 }),
    );
    return (found as { filename: string; message: string }[]).map(({ filename, message }) => `${filename}: ${message}`);
  };
  assert.deepEqual(lint('masked'), lint('text'));
});

test('services / JavaScript libraries still parse after masking', async () => {
  const packages = join(import.meta.dirname, '../../../node_modules');
  const pattern =
    '{jose,openid-client,oauth4webapi,universal-github-app-jwt,undici,@slack/web-api,@octokit/{auth,oauth}-*}/**/*.js';
  for (const { path, masked } of await maskPackages(packages, pattern))
    assert.deepEqual(parseSync(path, masked).errors, [], path);
});
