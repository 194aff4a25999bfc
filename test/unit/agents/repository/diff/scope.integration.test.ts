import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, test } from 'node:test';
import { describeEdit } from '../../../../../agents/repository/diff/interdiff.ts';
import { nextPage } from '../../../../../agents/repository/diff/pages.ts';
import { loadReviewScope } from '../../../../../agents/repository/diff/scope.ts';
import { computeChanges } from '../../../../../daemon/adapters/git/diffs/changes.ts';
import { DEFAULT_DIFF_BOUNDS } from '../../../../../daemon/adapters/git/diffs/git-diffs.ts';
import { capturePlaces, hasSamePlaces } from '../../../../../daemon/commands/review/reuse/saved-places.ts';
import type { CommitRange, Forge } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { Checkout } from '../../../../support/checkout.ts';

const checkout = new Checkout();
after(() => checkout[Symbol.dispose]());
const git = (...args: string[]) => checkout.git(args).trim();
const toFunction = (name: string) => `function ${name}() {\n a\n b\n c\n d\n e\n f\n}\n\n\n`;
const ROOT = checkout.commit({ 'a.js': ['view', 'remove'].map(toFunction).join(''), run: 'a.js' });

function commit(script: string): string {
  execFileSync('sh', ['-ec', script], { cwd: checkout.dir });
  git('add', '--all');
  git('commit', '--allow-empty', '--message', script);
  return git('rev-parse', 'HEAD');
}

function diff({ base, head }: CommitRange) {
  const request = { repository: '', base: git('merge-base', base, head), head, isWanted: () => true };
  return computeChanges({ run: async (args, input) => checkout.git(args, input) }, request, DEFAULT_DIFF_BOUNDS);
}

let fileReads = 0;
const forge: Forge = Object.assign(new MemoryForge(), {
  changedFiles: ({ commits }: { commits: CommitRange }) => diff(commits),
  compare: async (range: CommitRange) => ({
    commits: { items: [], cut: false },
    files: await diff(range),
    hasDiverged: git('merge-base', range.base, range.head) !== range.base,
  }),
  file: async ({ path, ref }: { path: string; ref: string }) => {
    fileReads += 1;
    return { text: checkout.git(['show', `${ref}:${path}`]), cut: false };
  },
});

const guard = (line: number) => `sed -i '${line}a guard' a.js`;
const moveGuard = (line: number) => `sed -i /guard/d a.js; ${guard(line)}`;
const PREPEND = `printf '${toFunction('list')}' | cat - a.js > new; mv new a.js`;

/** Shell scripts: the reviewed commit, a commit on the base, and the next push. Without `shows`, nothing is read. */
const CASES: Record<string, { first?: string; base?: string; next?: string; shows?: RegExp; reads?: number }> = {
  'the base changes another file': { base: 'echo > other', reads: 0 },
  'the base shifts the lines': { base: "sed -i '1i top' a.js", reads: 2 },
  'the base adds a look-alike place': { base: PREPEND },
  'the base changes the mode': { base: 'chmod +x a.js', reads: 0 },
  'a hunk moves': { next: moveGuard(4), shows: / 5 \+guard/ },
  'a hunk moves as far as the base shifts it': { base: PREPEND, next: moveGuard(14), shows: /15 \+guard/ },
  'a hunk is copied beside another edit': { next: `${guard(4)}; echo end >> a.js`, shows: / 5 \+guard/ },
  'only the mode changes': { next: 'chmod +x a.js', shows: /new mode: executable file/ },
  'the mode of an added file changes': {
    first: 'echo > new; chmod +x new',
    next: 'chmod -x new',
    shows: /(old mode:|last review, from) executable file/,
  },
  "the base's new mode is undone": { base: 'chmod +x a.js', next: 'chmod -x a.js', shows: /new mode: non-executable/ },
  'a text becomes the target of a link': { next: 'ln -sf a.js run', shows: /new mode: symbolic link.*\+a\.js/s },
  'an added file becomes a link': { first: 'printf run > new', next: 'ln -sf run new', shows: /mode: symbolic link/ },
  'a file is renamed': { next: 'mv a.js b.js', shows: /renamed from a\.js/ },
  'a rename is undone': { first: 'mv a.js b.js', next: 'mv b.js a.js', shows: /no longer changes/ },
};

for (const [name, { first = guard(14), base = ': base', next = ':', shows, reads }] of Object.entries(CASES)) {
  for (const update of ['merge', 'rebase']) {
    test(`review scope / ${name}, with a ${update}: ${shows ? 'read' : 'not read'} by nodes and the command`, async () => {
      git('checkout', '--detach', ROOT);
      const tip = commit(base);
      git('checkout', '--detach', ROOT);
      const since = { base: ROOT, head: commit(first) };
      const before = (await diff(since)).items;
      const saved = await capturePlaces(before, checkout.toToolContext({ forge }));
      git(update, tip);
      const toolContext = checkout.toToolContext({ forge, commits: { base: tip, head: commit(next) } });
      fileReads = 0;
      const { files, change } = (await loadReviewScope(toolContext, since)) ?? assert.fail('no scope');
      assert.match(nextPage(files, {}, { bytes: 10_000, redact: maskSecrets }).text, shows ?? /^$/);
      if (reads !== undefined) assert.equal(fileReads, reads);
      const isAlike = before.map(describeEdit).join() === change.map(describeEdit).join();
      assert.equal(isAlike && (await hasSamePlaces(saved, change, toolContext)), shows === undefined);
    });
  }
}
