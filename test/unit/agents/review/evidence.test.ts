import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkFindings } from '../../../../agents/review/check/check-findings.ts';
import { EVIDENCE_SIZES, MAX_CITATIONS } from '../../../../agents/review/check/evidence.ts';
import { MAX_SHOWN_PLACES, withShownCode } from '../../../../agents/review/check/shown-code.ts';
import { collectRemarks } from '../../../../agents/review/remarks/remarks.ts';
import { loadTemplates } from '../../../../daemon/adapters/templates/templates.ts';
import type { ShownCode } from '../../../../protocols/work/code-place.ts';
import type { Finding } from '../../../../protocols/work/result.ts';
import type { ChangedFile } from '../../../../roles/ports/forge/forge.ts';
import type { Model } from '../../../../roles/ports/models/model.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';
import { FAULT, HEADS, reviewOf } from '../../../fakes/reviews.ts';
import { replyWith } from '../../../fakes/scripted-model.ts';

const TEMPLATES = loadTemplates();
const LINES = Array.from({ length: 200 }, (_, i) => (i === 9 ? `ghp_${'a'.repeat(36)}` : `step${i + 1}`)).join('\n');
const PATCH = '@@ -1,4 +1,3 @@\n-first\n step1\n-old\n+step2\n step3\n@@ -201,2 +200 @@\n step200\n-last';

interface Scene {
  readonly files?: Readonly<Record<string, string>>;
  readonly changed?: readonly ChangedFile[];
  readonly shown?: Partial<ShownCode>;
}

async function showPrompt(findings: readonly Finding[], { files, changed = [], shown }: Scene = {}): Promise<string> {
  let prompt = '';
  const model: Model = {
    turn: async (request) => {
      prompt = request.messages.at(-1)?.text ?? '';
      return replyWith(request, { value: { verdicts: [] } });
    },
  };
  const forge = new MemoryForge({
    files: {
      'src/login.ts': LINES,
      'jobs/resize.rb': LINES,
      'private/key.ts': LINES,
      'a/x.ts': 'run();',
      'b/x.ts': '2',
      ...files,
    },
    changed: [{ path: 'src/login.ts', status: 'modified', additions: 1, deletions: 3, patch: PATCH }, ...changed],
  });
  const input = { repository: 'acme/app', number: 7, commits: { base: HEADS[1], head: HEADS[0] }, paths: ['!private'] };
  const parts = { forge, model, templates: TEMPLATES, redact: maskSecrets, runtime: manualRuntime() };
  const reviews = [reviewOf('security', findings, { note: { shown: { given: [], fetched: [], ...shown } } })];
  await checkFindings({ ...input, reviews, remarks: collectRemarks(reviews) }, parts, new AbortController().signal);
  return prompt;
}

/** Returns the code that the check is shown. */
async function showCode(findings: readonly Finding[], scene?: Scene): Promise<string> {
  return /^<<<CODE \w+\n(.*)\nCODE \w+>>>$/ms.exec(await showPrompt(findings, scene))?.[1] ?? '';
}

test('review / evidence / a defect has one listing, with added and removed lines in their places', async () => {
  const code = await showCode([FAULT]);
  assert.match(
    code,
    /^=== src\/login\.ts at \w+\n\t-first\n1\t step1\n\t-old\n2\t\+step2\n3\t step3\n.*step32\n\.{3}$/s,
  );
  assert.equal(code.match(/step3$/gm)?.length, 1);
  assert.match(await showCode([{ ...FAULT, line: 200 }]), /\n\.{3}\n170\t.*\n200\t step200\n\t-last$/s);
});

test('review / evidence / cited lines are shown bounded, masked and within the exclusions', async () => {
  const detail = 'See resize.rb:14, jobs/resize.rb:100-190, key.ts:1, src/../private/key.ts:1, x.ts:1 and gone.ts:3.';
  const code = await showCode([{ ...FAULT, detail }]);
  assert.deepEqual(code.match(/^=== \S+/gm), ['=== src/login.ts', '=== jobs/resize.rb']);
  assert.match(code, /resize\.rb at \w+\n\.{3}\n9\t step9\n.*\n19\t step19\n\.{3}\n95\t.*step134\n\.{3}$/s);
  assert.doesNotMatch(code, /ghp_/);
});

test('review / evidence / a suggested test adds no code', async () => {
  const suggested: Finding = { ...FAULT, kind: 'test', title: 'Test it', detail: 'See resize.rb:14.', line: 150 };
  assert.equal(await showCode([FAULT, suggested]), await showCode([FAULT]));
});

/** Returns the ranges of lines in a listing, as `path:from-to`, without those around `FAULT`. */
function listRanges(code: string): string[] {
  const ranges = code.split(/^=== /m).flatMap((file) =>
    file.split(/^\.{3}$/m).flatMap((part) => {
      const lines = part.match(/^\d+(?=\t)/gm);
      return lines === null ? [] : [`${file.split(' ')[0]}:${lines[0]}-${lines.at(-1)}`];
    }),
  );
  return ranges.filter((range) => range !== 'src/login.ts:1-32');
}

const CITATIONS: Readonly<Record<string, readonly string[]>> = {
  'It slices at line 100, so it panics.': ['src/login.ts:95-105'],
  'Lines 100-110 loop.': ['src/login.ts:95-115'],
  'See lines 100 to 102, 150 and 170.': ['src/login.ts:95-107', 'src/login.ts:145-155', 'src/login.ts:165-175'],
  'It is freed (L100–L101).': ['src/login.ts:95-106'],
  'See `login.ts:100`.': ['src/login.ts:95-105'],
  'See ./jobs/resize.rb#L100-L102.': ['jobs/resize.rb:95-107'],
  'See resize.rb:100,150.': ['jobs/resize.rb:95-105', 'jobs/resize.rb:145-155'],
  'Line 100 of resize.rb waits. Line 150 too.': [
    'src/login.ts:95-105',
    'src/login.ts:145-155',
    'jobs/resize.rb:95-105',
    'jobs/resize.rb:145-155',
  ],
  'It waits at line ~100.': ['src/login.ts:95-105'],
  'Line 100 of key.ts is excluded.': ['src/login.ts:95-105'],
  'The deadline 100, URL100 and 100 lines cite nothing, and line 900 does not exist.': [],
};
for (const [detail, ranges] of Object.entries(CITATIONS)) {
  test(`review / evidence / citations / ${detail}`, async () => {
    assert.deepEqual(listRanges(await showCode([{ ...FAULT, detail }])), ranges);
  });
}

const define = (name: string, body = 'return 1;') => `export function ${name}(a) {\n  ${body}\n}\n`;

test('review / evidence / a function that a finding names is shown, from its file or one that it names', async () => {
  const files = {
    'src/login.ts': `${LINES}\n${define('stem')}${define('other')}${define('hasStem')}`,
    'lib/text.ts': `${define('other')}${define('pad')}`,
  };
  const code = await showCode([{ ...FAULT, detail: '`stem` and hasStem call pad() of text.ts.' }], { files });
  assert.deepEqual(listRanges(code), ['src/login.ts:201-203', 'src/login.ts:207-209', 'lib/text.ts:4-6']);
});

test('review / evidence / of the context in the prompt, only what a finding has to do with is shown', async () => {
  const files = { 'lib/a.ts': `${define('charge')}${define('refund')}`, 'lib/b.ts': 'compareAll(x);\nunrelated();\n' };
  const given = [
    { path: 'lib/a.ts', from: 1, to: 3 },
    { path: 'lib/a.ts', from: 4, to: 6 },
    { path: 'lib/b.ts', from: 1, to: 1 },
    { path: 'lib/b.ts', from: 2, to: 2 },
  ];
  const detail = 'Callers of compareAll then charge twice.';
  const code = await showCode([{ ...FAULT, detail }], { files, shown: { given } });
  assert.deepEqual(listRanges(code), ['lib/a.ts:1-3', 'lib/b.ts:1-1']);
});

test('review / evidence / a short read is shown whole, and of a long one what the finding names', async () => {
  const fetched = [
    { path: 'jobs/resize.rb', from: 1, to: 200 },
    { path: 'a/x.ts', from: 1, to: 1 },
  ];
  const code = await showCode([{ ...FAULT, detail: 'It skips `step150`.' }], { shown: { fetched } });
  assert.deepEqual(listRanges(code), ['jobs/resize.rb:141-160', 'a/x.ts:1-1']);
});

test('review / evidence / what a reviewer read is masked again, and obeys the exclusions of now', async () => {
  const paths = ['jobs/resize.rb', 'private/key.ts', 'src/../private/key.ts', 'gone.ts'];
  const code = await showCode([{ ...FAULT, detail: 'See `step9`.' }], {
    shown: { fetched: paths.map((path) => ({ path, from: 9, to: 11 })) },
  });
  assert.deepEqual(listRanges(code), ['jobs/resize.rb:9-11']);
  assert.doesNotMatch(code, /ghp_|private/);
});

test('review / evidence / a file that was read as it was before the change is shown like that', async () => {
  const patch = '@@ -1,2 +1,2 @@\n keep\n-before\n+after';
  const changed = [
    { path: 'new.ts', previousPath: 'old.ts', status: 'renamed', additions: 1, deletions: 1, patch } as const,
  ];
  const fetched = [{ path: 'old.ts', from: 1, to: 2, isBase: true } as const];
  const code = await showCode([FAULT], { files: { 'new.ts': 'keep\nafter\n' }, changed, shown: { fetched } });
  assert.match(code, /=== new\.ts before the change\n\.{3}\n1\t keep\n2\t before$/);
});

test('review / evidence / other hunks that share a name with the finding are shown, unless excluded', async () => {
  const hunk = { status: 'modified', additions: 1, deletions: 1, patch: '@@ -1 +1 @@\n-takeLock();\n+run();' } as const;
  const changed: ChangedFile[] = [
    { ...hunk, path: 'job.ts' },
    { ...hunk, path: 'gone.ts', status: 'removed', additions: 0, patch: '@@ -1 +0,0 @@\n-takeLock(1);' },
    { ...hunk, path: 'plain.ts', patch: '@@ -1 +1 @@\n-walk();\n+run();' },
    { ...hunk, path: 'private/job.ts' },
    { ...hunk, path: 'moved.ts', status: 'renamed', previousPath: 'private/moved.ts' },
  ];
  const files = Object.fromEntries(changed.map(({ path }) => [path, 'run();\n']));
  const code = await showCode([{ ...FAULT, detail: 'Nothing calls takeLock any more.' }], { files, changed });
  assert.deepEqual(code.match(/^=== \S+/gm), ['=== src/login.ts', '=== job.ts', '=== gone.ts']);
  assert.match(code, /\t-takeLock\(\);\n1\t\+run\(\);\n.*\t-takeLock\(1\);/s);
});

test('review / evidence / imports, and tests that the finding does not name, are no evidence', async () => {
  const files = {
    'lib/a.ts': "import { takeLock } from './lock';",
    'test/b.ts': 'takeLock();',
    'test/c.ts': 'takeLock();',
  };
  const fetched = Object.keys(files).map((path) => ({ path, from: 1, to: 1 }));
  const code = await showCode([{ ...FAULT, detail: 'Only c.ts calls takeLock.' }], { files, shown: { fetched } });
  assert.deepEqual(listRanges(code), ['test/c.ts:1-1']);
});

test('review / evidence / the definitions that one finding names do not displace the lines that another cites', async () => {
  const files = { 'lib/a.ts': define('pad').repeat(MAX_CITATIONS) };
  const other = { ...FAULT, title: 'A job waits forever', detail: 'See resize.rb:100.', line: 150 };
  const code = await showCode([{ ...FAULT, detail: 'See pad() of a.ts.' }, other], { files });
  assert.ok(listRanges(code).includes('jobs/resize.rb:95-105'));
});

test('review / evidence / a file from an excluded path is shown as a new one', async () => {
  const moved = { path: 'm.ts', previousPath: 'private/m.ts', patch: '@@ -1 +1 @@\n-hidden\n+run();' };
  const changed = [{ ...moved, status: 'renamed', additions: 1, deletions: 1 } as const];
  const code = await showCode([{ ...FAULT, where: 'm.ts', line: 1 }], { files: { 'm.ts': 'run();\n' }, changed });
  assert.match(code, /^=== m\.ts at \w+\n1\t\+run\(\);$/);
});

test('review / evidence / much reading makes neither the result nor the prompt large', async () => {
  const paths = Array.from({ length: 3 * MAX_SHOWN_PLACES }, (_, i) => `lib/f${i}.ts`);
  let state: { readonly reviewing: { readonly shown?: ShownCode } } = { reviewing: {} };
  for (const path of [...paths, ...paths.slice(-2)])
    state = withShownCode(state, 'fetched', [{ path, from: 1, to: 90 }]);
  const { shown } = state.reviewing;
  assert.deepEqual(
    shown?.fetched.map(({ path }) => path),
    paths.slice(-MAX_SHOWN_PLACES),
  );
  const files = Object.fromEntries(paths.map((path) => [path, LINES]));
  const finding = { ...FAULT, detail: 'See `step30`.' };
  const growth = (await showCode([finding], { files, shown })).length - (await showCode([FAULT])).length;
  const [{ supportChars }] = EVIDENCE_SIZES;
  assert.ok(growth > 0 && growth < supportChars / 2, `${growth}`);
});

/** Returns the check's prompt for a finding on the last line of a changed file, 200 lines below `start`. */
function showLastLine(path: string, start: string, last: string, text: Partial<Finding>, files?: Scene['files']) {
  const content = `${start}\n${LINES}\n${last}`;
  const line = content.split('\n').length;
  const patch = `@@ -${line - 1},0 +${line} @@\n+${last}`;
  const changed = [{ path, status: 'modified', additions: 1, deletions: 0, patch } as const];
  return showPrompt([{ ...FAULT, ...text, where: path, line }], { files: { ...files, [path]: content }, changed });
}

function listSearches(prompt: string): string[] {
  const searches: string[] = JSON.parse(/^<<<SEARCHES \w+\n(.*)\nSEARCHES \w+>>>$/ms.exec(prompt)?.[1] ?? '[]');
  return searches.map((each) => each.replace(/ at \w+, lines with/, ''));
}

const MISSING_NAMES = [
  ['a.js', "import {\n  db,\n} from './db.js';", 'ledger.add(order);', 'ledger'],
  ['a.cjs', "const db = require('./db');", 'fs.rmSync(path);', 'fs'],
  ['a.py', 'from db import *', 'os.remove(path)', 'os'],
  ['a.rb', "require 'json'", 'YAML.load(text)', 'YAML'],
  ['a.go', 'import (\n\t. "fmt"\n)', 'strings.Fields(text)', 'strings'],
] as const;
for (const [path, imports, use, name] of MISSING_NAMES) {
  test(`review / evidence / a missing name comes with the imports and all its lines / ${path}`, async () => {
    const prompt = await showLastLine(path, imports, use, {
      title: 'Missing import',
      detail: `Nothing binds ${name}.`,
    });
    const rows = imports.split('\n').map((text, i) => `${i + 1}\t ${text}`);
    assert.deepEqual(listSearches(prompt), [`${path} imports: 1`, `${path} \`${name}\`: ${rows.length + 201}`]);
    assert.ok(prompt.includes(`${rows.join('\n')}\n...`), prompt);
  });
}

test('review / evidence / a distant line that defines a supposedly missing name is shown', async () => {
  const prompt = await showLastLine('a.sh', 'TARGET=/srv', 'cd $TARGET', { title: '`$TARGET` is never set' });
  assert.ok(listSearches(prompt).includes('a.sh `TARGET`: 1, 202'));
  assert.match(prompt, /^1\t TARGET=\/srv$/m);
});

test('review / evidence / a file that a finding names is searched, unless it is excluded or missing (T17)', async () => {
  const text = { title: 'Unknown `ledger`', detail: 'Neither store.js, key.ts nor gone.js exports it.' };
  const files = { 'store.js': "export * from './db.js';", 'private/key.ts': 'export const ledger = hidden;' };
  const prompt = await showLastLine('a.js', '', 'store.ledger.add();', text, files);
  const others = listSearches(prompt).filter((each) => !each.startsWith('a.js'));
  assert.deepEqual(others, ['store.js `ledger`: none', 'store.js imports: 1', 'store.js `store`: none']);
  assert.match(prompt, /^1\t export \* from/m);
  assert.doesNotMatch(prompt, /hidden|private/);
});

test('review / evidence / the lines of a search are masked, and one that is too large is omitted whole', async () => {
  const start = `login(ledger, 'ghp_${'b'.repeat(36)}');\n${`total += ${'1'.repeat(100)};\n`.repeat(EVIDENCE_SIZES[0].searchChars / 100)}`;
  const prompt = await showLastLine('a.js', start, 'ledger.add(total);', { title: 'Undefined ledger and total' });
  assert.match(listSearches(prompt).join('\n'), /^a\.js `ledger`: 1, \d+\na\.js imports: none$/);
  assert.match(prompt, /^1\t login\(ledger, /m);
  assert.doesNotMatch(prompt, /ghp_|total \+=/);
});
