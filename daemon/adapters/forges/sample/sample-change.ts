import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ChangedFile, ForgePullRequest } from '#roles/ports/forge/forge.ts';

/** No account can own it: `.example` is reserved (RFC 2606), and GitHub allows no dot in a login. */
const REPOSITORY = 'acme.example/shop';

/** The sample pull request of `mindmesh dev`. Its commits are fictitious. */
export const SAMPLE_PULL: ForgePullRequest = {
  repository: REPOSITORY,
  number: 1,
  title: 'Search orders by customer',
  body: 'Adds a paged search of orders, and gives totals a currency.',
  state: 'open',
  draft: false,
  merged: false,
  author: 'octocat',
  association: 'MEMBER',
  labels: [],
  base: { ref: 'main', sha: 'ba5e'.repeat(10) },
  head: { ref: 'search-orders', sha: 'c0de'.repeat(10), repository: REPOSITORY },
  url: `https://${REPOSITORY}/pull/1`,
};

/** Returns the sample under another number. `mindmesh dev crash` opens one such pull request each time. */
export function copySamplePull(number: number): ForgePullRequest {
  return { ...SAMPLE_PULL, number, url: `https://${REPOSITORY}/pull/${number}` };
}

/** How long the diff of a copy takes to load. Fixed rules would otherwise finish before their node can be killed. */
export const COPY_DELAY_MS = 3_000;

const SAMPLE_CHANGE_FILE = join(import.meta.dirname, '../../../../templates/samples/change.txt');

/** A file of the sample's repository. A text is empty where the file does not exist. */
export interface SampleFile {
  readonly path: string;
  readonly base: string;
  readonly head: string;
  /** Absent if the pull request does not change the file. */
  readonly change?: ChangedFile;
}

export async function loadSampleFiles(): Promise<readonly SampleFile[]> {
  const [, ...sections] = (await readFile(SAMPLE_CHANGE_FILE, 'utf8')).split(/^=== /m);
  return sections.map((section) => {
    const [path = '', ...lines] = section.trimEnd().split(/\r?\n/);
    // Editors strip the space that marks an empty line.
    const marked = lines.map((line) => line || ' ');
    return toSampleFile(path, marked);
  });
}

function toSampleFile(path: string, lines: readonly string[]): SampleFile {
  const [base, head] = [lines.filter((line) => line[0] !== '+'), lines.filter((line) => line[0] !== '-')];
  const [additions, deletions] = [lines.length - base.length, lines.length - head.length];
  const file = { path, base: toText(base), head: toText(head) };
  if (additions + deletions === 0) return file;
  const patch = [`@@ -${formatRange(base)} +${formatRange(head)} @@`, ...lines].join('\n');
  const status = base.length === 0 ? 'added' : head.length === 0 ? 'removed' : 'modified';
  return { ...file, change: { path, status, additions, deletions, patch } };
}

function toText(lines: readonly string[]): string {
  return lines.map((line) => `${line.slice(1)}\n`).join('');
}

function formatRange({ length }: readonly string[]): string {
  return length === 0 ? '0,0' : `1,${length}`;
}
