import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classifyGenerated, type DiffFile, rankFiles } from '../../../../../roles/text/diff/rank.ts';

const file = (path: string, patch: string | undefined = '@@ -1 +1 @@\n-a\n+b'): DiffFile => ({
  path,
  additions: (patch?.match(/^\+/gm) ?? []).length || 1,
  deletions: (patch?.match(/^-/gm) ?? []).length || 1,
  patch,
});

const added = (path: string, lines: number, width = 20): DiffFile =>
  file(
    path,
    `@@ -0,0 +1,${lines} @@\n${Array.from({ length: lines }, (_, i) => `+${`${i} `.padEnd(width, 'x')}`).join('\n')}`,
  );

test('policy / diff / the most telling files come first, the same for everybody', () => {
  const cases: { id: string; paths: string[]; first: string[] }[] = [
    {
      id: 'code before its tests, tests before documents',
      paths: ['README.md', 'src/a.test.ts', 'src/a.ts'],
      first: ['src/a.ts', 'src/a.test.ts', 'README.md'],
    },
    {
      id: 'who may do what before what is done',
      paths: ['src/list.ts', 'src/auth/login.ts'],
      first: ['src/auth/login.ts', 'src/list.ts'],
    },
    {
      id: 'pipelines before code',
      paths: ['src/a.ts', '.github/workflows/ci.yml'],
      first: ['.github/workflows/ci.yml', 'src/a.ts'],
    },
    {
      id: 'a test of a login is a test',
      paths: ['test/login.test.ts', 'src/a.ts'],
      first: ['src/a.ts', 'test/login.test.ts'],
    },
    {
      id: 'translations after documents, unlike the code that loads them',
      paths: ['locales/de/auth.json', 'po/fr.po', 'docs/a.md', 'i18n/load.ts'],
      first: ['i18n/load.ts', 'docs/a.md'],
    },
    { id: 'what programs made last', paths: ['package-lock.json', 'dist/a.js', 'docs/a.md'], first: ['docs/a.md'] },
    { id: 'by name where nothing else tells', paths: ['b.ts', 'a.ts', 'c.ts'], first: ['a.ts', 'b.ts', 'c.ts'] },
  ];
  for (const { id, paths, first } of cases) {
    const ranked = rankFiles(paths.map((path) => file(path))).map(({ path }) => path);
    assert.deepEqual(ranked.slice(0, first.length), first, id);
    assert.deepEqual(
      rankFiles(paths.toReversed().map((path) => file(path))).map(({ path }) => path),
      ranked,
      id,
    );
  }
  const [larger] = rankFiles([added('src/small.ts', 2), added('src/large.ts', 200)]);
  assert.equal(larger?.path, 'src/large.ts');
});

const MADE = {
  'dist/index.js': 'generated',
  'packages/ui/dist/index.d.ts': 'generated',
  'vendor/github.com/x/y.go': 'vendored',
  'services/api/vendor/lib/x.rb': 'vendored',
  'src/node_modules/x/index.js': 'vendored',
  'env/lib/python3.12/site-packages/six.py': 'vendored',
  'ios/Pods/Alamofire/Source/Session.swift': 'vendored',
  '.go/pkg/mod/golang.org/x/net@v0.1.0/idna.go': 'vendored',
  'infra/.terraform/modules/vpc/main.tf': 'vendored',
  'yarn.lock': 'lock file',
  'api/.sqlx/query-0a1b.json': 'generated',
  // Sources in folders of those names.
  '.sqlx/setup.sh': undefined,
  'mathlib/dist/normal.py': undefined,
  'dist/gamma.go': undefined,
  'pkg/mod/parse.go': undefined,
  'Controllers/Pods/List.cs': undefined,
  'src/stats/dist/normal.js': undefined,
  'app/models/vendor/invoice.rb': undefined,
};
for (const [path, made] of Object.entries(MADE)) {
  test(`policy / diff / ${path} is ${made ?? 'source'}`, () => assert.equal(classifyGenerated(path), made));
}
