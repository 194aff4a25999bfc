import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as z from 'zod';
import { applyEdit } from '../../../../../agents/develop/developer/apply-edits.ts';
import { inferConventions } from '../../../../../agents/develop/developer/conventions.ts';
import { ChangeSchema, PlanSchema } from '../../../../../agents/develop/developer/form.ts';
import { buildBranchName, formatCommitMessage } from '../../../../../agents/develop/developer/names.ts';
import { findProtectionReason } from '../../../../../agents/develop/developer/protected-paths.ts';
import { formatPullDescription } from '../../../../../agents/develop/developer/publish.ts';
import { createDeveloperState } from '../../../../../agents/develop/developer/state.ts';
import type { RepositoryFacts } from '../../../../../agents/repository/testing/facts.ts';
import { errorMessage, hasCode } from '../../../../../protocols/errors.ts';
import { detectLanguages } from '../../../../../roles/text/diff/language.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

function factsOf(files: Readonly<Record<string, string>>): RepositoryFacts {
  return { paths: Object.keys(files), text: (path) => files[path] };
}

describe('edits', () => {
  const edit = (edits: readonly { search: string; replace: string }[], code: string | null = null) => ({
    path: 'a.ts',
    code,
    edits: [...edits],
  });
  const TEXT = 'one\ntwo\ntwo three\n';
  const APPLIED = [
    ['a new file gets a final line break', undefined, edit([], 'new'), 'new\n'],
    ['a whole file replaces another', TEXT, edit([], 'new\n'), 'new\n'],
    ['an edit replaces its text', TEXT, edit([{ search: 'one\n', replace: '1\n' }]), '1\ntwo\ntwo three\n'],
    [
      'edits apply in order',
      TEXT,
      edit([
        { search: 'one', replace: 'zero' },
        { search: 'zero\ntwo\n', replace: '' },
      ]),
      'two three\n',
    ],
    [
      'a replacement is inserted literally',
      TEXT,
      edit([{ search: 'one', replace: "$& $1 $'" }]),
      "$& $1 $'\ntwo\ntwo three\n",
    ],
    ['Windows line endings are kept', 'one\r\ntwo\r\n', edit([{ search: 'one\ntwo', replace: '1\n2' }]), '1\r\n2\r\n'],
  ] as const;
  for (const [what, current, wanted, text] of APPLIED) {
    test(`developer / edits / ${what}`, () => assert.equal(applyEdit(current, wanted), text));
  }
  const REFUSED = [
    ['a search text that does not occur', TEXT, edit([{ search: 'four', replace: '' }]), /not in the file: "four"/],
    ['a search text that occurs twice', TEXT, edit([{ search: 'two', replace: '2' }]), /more than once/],
    ['a search text that overlaps itself', 'aaa', edit([{ search: 'aa', replace: 'b' }]), /more than once/],
    ['a replacement by the same text', TEXT, edit([{ search: 'one', replace: 'one' }]), /identical/],
    ['an edit of a missing file', undefined, edit([{ search: 'one', replace: '1' }]), /does not exist/],
    ['neither a file nor edits', TEXT, edit([]), /neither/],
    ['a whole file with edits', TEXT, edit([{ search: 'one', replace: '1' }], 'x'), /both/],
    ['a search text with different spaces', 'a  b', edit([{ search: 'a b', replace: 'c' }]), /not in the file/],
  ] as const;
  for (const [what, current, wanted, problem] of REFUSED) {
    test(`developer / edits / ${what} is refused`, () =>
      assert.throws(
        () => applyEdit(current, wanted),
        (error) => hasCode(error, 'edit-refused') && problem.test(errorMessage(error)),
      ));
  }
});

describe('protected paths', () => {
  for (const path of [
    '../x',
    '/etc/x',
    'a//b',
    './a',
    '.git/config',
    'a\\b',
    '.github/workflows/ci.yml',
    '.GitHub/Workflows/x.yml',
    'CODEOWNERS',
    '.github/CODEOWNERS',
    '.gitmodules',
    'a/.gitattributes',
    'REVIEW.md',
    '.github/instructions/go.instructions.md',
    'api/.cursor/BUGBOT.md',
    '.claude/rules/go.md',
    '.npmrc',
    '.husky/pre-commit',
    '.env',
    'a/.env.local',
    'a/id_rsa',
    'x.pem',
    'action.yml',
    'Jenkinsfile',
    '.claude/settings.json',
    '.mcp.json',
    '.ci/run',
    '.vscode/tasks.json',
    ...['.github/actions', '.circleci', '.buildkite', '.woodpecker', '.forgejo', '.gitea'].map((dir) => `${dir}/x.yml`),
    ...['.gitlab-ci', '.travis', 'azure-pipelines', 'bitbucket-pipelines', 'appveyor'].map((name) => `${name}.yml`),
    ...['dependabot.yml', 'renovate.json', 'settings.yml'].map((name) => `.github/${name}`),
    ...['.drone.yml', '.lfsconfig', '.mailmap', '.githooks/pre-push', '.envrc'],
    ...['.yarnrc', '.yarnrc.yml', '.pypirc', '.netrc', 'pip.conf', '.pnpmfile.cjs'],
    ...['.cursor', '.devcontainer', '.idea', '.direnv'].map((dir) => `a/${dir}/x`),
    ...['id_ed25519', 'id_ecdsa', 'x.key', 'x.p12', 'x.pfx', 'x.keystore'],
  ]) {
    test(`developer / protected / ${path} is protected`, () => assert.ok(findProtectionReason(path)));
  }
  for (const path of [
    'src/a.ts',
    'docs/workflows/a.md',
    'README.md',
    'package.json',
    '.gitignore',
    'environment.ts',
    'src/env.ts',
    '.github/ISSUE_TEMPLATE/bug.md',
    'src/key.ts',
  ]) {
    test(`developer / protected / ${path} is not protected`, () => assert.equal(findProtectionReason(path), undefined));
  }
});

describe('names', () => {
  const BRANCHES = [
    ['Retry limits', 'feature/7-retry-limits'],
    ['Größe & Länge: “fix”', 'feature/7-grosse-lange-fix'.replace('grosse', 'gro-e')],
    ['$(touch /tmp/x); --delete ../main', 'feature/7-touch-tmp-x-delete-main'],
    ['refs/heads/main:refs/heads/main', 'feature/7-refs-heads-main-refs-heads-main'],
    ['日本語', 'feature/7'],
    ['x'.repeat(100), `feature/7-${'x'.repeat(40)}`],
    [
      'a title with a good many words that go on for longer than a line',
      'feature/7-a-title-with-a-good-many-words-that-go',
    ],
    ['a.lock', 'feature/7-a-lock'],
    ['\u202eevil\u200b', 'feature/7-evil'],
  ] as const;
  for (const [title, branch] of BRANCHES) {
    test(`developer / branch / ${JSON.stringify(title.slice(0, 30))} is ${branch.slice(0, 40)}`, () => {
      assert.equal(buildBranchName({ kind: 'feature', number: 7, title }), branch);
      assert.match(buildBranchName({ kind: 'bugfix', number: 7, title }), /^bugfix\/7(-[a-z0-9]+)*$/);
    });
  }
  test('developer / branch / each development of an issue has its own branch', () => {
    const names = [0, 1, 2].map((earlier) => buildBranchName({ kind: 'feature', number: 7, title: 'Limits', earlier }));
    assert.deepEqual(names, ['feature/7-limits', 'feature/7-limits-2', 'feature/7-limits-3']);
  });

  // A dot above stands for the invisible space.
  const MESSAGES = [
    ['Add limits', 'Add limits'],
    ['Add limits\nOpt-in: set FAST=1.', 'Add limits\n\nOpt-in: set FAST=1.'],
    ['Add\n\nCo-authored-by: Linus <l@example.org>', 'Add\n\nCo-authored-by˙: Linus <l@example.org>'],
    ['fix: #1, closes acme/app!2, see #3', 'fix: #˙1, closes acme/app!˙2, see #3'],
    ['Quiet [skip ci] [ci skip]', 'Quiet [˙skip ci] [˙ci skip]'],
    ['Thanks @octocat, `npm i @types/node`, react@19', 'Thanks @˙octocat, `npm i @types/node`, react@19'],
    ['\u001b[31mred\u202e می\u200cشود 👩‍💻', '[31mred می\u200cشود 👩‍💻'],
    [`Use ghp_${'a'.repeat(18)}\u200b${'a'.repeat(18)}`, 'Use [a GitHub token]'],
    ['Bump @types/node for @acme/team', 'Bump @types/node for @˙acme/team'],
    ['\n\n', 'Work on issue 7'],
    ['y'.repeat(300), `${'y'.repeat(199)}…\n\n${'y'.repeat(300)}`],
  ] as const;
  for (const [text, message] of MESSAGES) {
    test(`developer / commit message / ${JSON.stringify(text.slice(0, 20))}`, () =>
      assert.equal(
        formatCommitMessage(text, { repository: 'acme/app', issue: 7 }, maskSecrets).replaceAll('\u200b', '˙'),
        `${message}\n\nRefs #7`,
      ));
  }

  test('developer / description / the model’s words appear in full, and only as text', () => {
    const long = `${'The limits of a retry are told. '.repeat(10)}Fixes #7. Fixes #71.`;
    const notes = `${long}\nSee ![it](https://x/?q=1).\nCo-authored-by: Linus <l@example.org>\nAsk @octocat.`;
    const state = createDeveloperState({ number: 7, title: 'Limits', body: '', textHash: 'ab'.repeat(32) }, 'main');
    const plan = { summary: 'Planned.', kind: 'feature' as const, files: [], tests: [], wants: [], confidence: 1 };
    const change = { files: [], tests: [], remove: [], rest: [], commitMessage: 'Add limits', notes, confidence: 1 };
    const text = formatPullDescription({ ...state, plan, changes: [change], model: 'm' }, maskSecrets);
    assert.ok(text.replaceAll('\u200b', '').startsWith(long), text);
    assert.equal(text.match(/#\d/g)?.join(), '#7', 'only what the daemon says is acted upon');
    assert.doesNotMatch(text, /!\[|Co-authored-by:|@octocat|Planned/);
    assert.match(
      text,
      /ready for review automatically once its checks have passed and it has no blocking findings\. If the repository has no checks, mark it/,
    );
  });

  test('developer / description / a change that omits a protected file does not close its issue', () => {
    const state = createDeveloperState({ number: 7, title: 'Limits', body: '', textHash: 'ab'.repeat(32) }, 'main');
    assert.match(formatPullDescription(state, maskSecrets), /^Closes #7$/m);
    const partial = formatPullDescription({ ...state, refused: ['CODEOWNERS'] }, maskSecrets);
    assert.match(partial, /^Part of #7\s+Not included: .*`CODEOWNERS`/m);
    assert.doesNotMatch(partial, /Closes/);
  });
});

describe('conventions', () => {
  test('developer / languages / counted by files, without rare ones', () => {
    const paths = [
      ...Array.from({ length: 30 }, (_, i) => `src/${i}.ts`),
      ...Array.from({ length: 10 }, (_, i) => `py/${i}.py`),
      'a.sh',
      'README.md',
      'Makefile',
    ];
    assert.deepEqual(detectLanguages(paths), ['TypeScript', 'Python']);
  });
  test('developer / conventions / location of tests, formatting, and habits of similar files', () => {
    const facts = factsOf({
      'src/a.ts': '',
      'test/unit/a/b.test.ts': '',
      'test/unit/c.test.ts': '',
      'test/unit/a/d.test.ts': '',
      'biome.json': '{\n  "x": 1\n}',
      '.editorconfig': '# editorconfig.org\r\nroot = true\r\n\r\n[*]\r\n; Wide.\r\nindent_size = 4\r\n',
    });
    const sample = "import { b } from './b.ts';\n\nexport function a() {\n  return 'x';\n}\n";
    const conventions = inferConventions(facts, [
      { path: 'src/a.ts', text: sample },
      { path: 'src/b.ts', text: sample },
    ]);
    assert.deepEqual(conventions, {
      languages: ['TypeScript'],
      testPatterns: ['test/unit/….test.ts'].flatMap((pattern) => [pattern.replace('unit/', 'unit/…/'), pattern]),
      testsLie: 'apart',
      lines: [
        'Biome formats the code, configured in biome.json: { "x": 1 }',
        'EditorConfig formats the code, configured in .editorconfig: root = true; [*]; indent_size = 4',
        'Lines are indented with 2 spaces.',
        'Strings use single quotes.',
        'Statements end with a semicolon.',
        'Relative imports include the file extension.',
      ],
    });
  });
  test('developer / conventions / tests beside the code, and no habits that only few files share', () => {
    const facts = factsOf({ 'a.go': '', 'a_test.go': '', 'b/c_test.go': '' });
    const conventions = inferConventions(facts, [
      { path: 'a.go', text: 'x\n\ty' },
      { path: 'b.go', text: 'x\n  y' },
    ]);
    assert.equal(conventions.testsLie, 'beside');
    assert.deepEqual(conventions.testPatterns, ['b/…_test.go', '…_test.go'].sort());
    assert.deepEqual(conventions.lines, []);
  });
  test('developer / conventions / each language with its version and its test layout', () => {
    const facts = factsOf({
      'api/pyproject.toml': '[project]\nrequires-python = ">=3.11"\n',
      'api/tests/test_a.py': '',
      'relay/go.mod': 'module example.org/relay\n\ngo 1.26\n',
      'relay/relay_test.go': '',
      'web/package.json': '{"engines": {"node": ">=24"}}',
      'web/a.test.ts': '',
    });
    const { languages, testPatterns, lines } = inferConventions(facts, []);
    assert.deepEqual(languages, ['Go', 'Python', 'TypeScript']);
    assert.deepEqual(testPatterns, ['api/tests/test_….py', 'relay/…_test.go', 'web/….test.ts']);
    assert.deepEqual(lines, [
      'api/pyproject.toml targets Python >=3.11.',
      'relay/go.mod targets Go 1.26.',
      'web/package.json targets Node >=24.',
    ]);
  });
  test('developer / conventions / no location of tests in a repository without any', () => {
    assert.equal(inferConventions(factsOf({ 'a.go': '' }), []).testsLie, undefined);
  });
});

describe('forms', () => {
  test('developer / forms / each is a JSON schema of plain objects that limits the length of an answer', () => {
    for (const schema of [PlanSchema, ChangeSchema]) assert.equal(z.toJSONSchema(schema).type, 'object');
    const change = { files: [], tests: [], remove: [], commitMessage: 'x', notes: '', confidence: 1 };
    assert.ok(ChangeSchema.safeParse(change).success);
    assert.ok(!ChangeSchema.safeParse({ ...change, commitMessage: 'x'.repeat(4_001) }).success);
    assert.ok(!ChangeSchema.safeParse({ ...change, remove: Array.from({ length: 31 }, () => 'a') }).success);
  });
});
