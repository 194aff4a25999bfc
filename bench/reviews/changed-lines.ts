// Shares no code with the reviewers, so that their mistakes show.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BareRepository } from '../../test/support/github-lab/bare-repository.ts';

export interface ChangedLine {
  readonly sign: '+' | '-';
  /** In the new version if the line was added, else in the old one. */
  readonly number: number;
  readonly text: string;
}

export interface FileChange {
  readonly path: string;
  readonly lines: readonly ChangedLine[];
  /** Why the file is not source. */
  readonly exclusion?: string;
}

/** Everything else counts as source: also tests, documents, translations and deleted files. */
const NOT_SOURCE: Readonly<Record<string, RegExp>> = {
  'lock file': /(\.lockb?|[-.]lock\.(json|yaml)|(^|\/)go\.sum)$/,
  'minified or source map': /\.(min\.(js|css)|map)$/,
  'test snapshot': /\.snap$/,
  'query cache of sqlx': /(^|\/)\.sqlx\/query-[0-9a-f]+\.json$/,
  vendored: /^(vendor|third_party)\/|(^|\/)node_modules\//,
};

/** Returns the added and removed lines of each file, as `git diff` has them. */
export async function changedLines(bare: BareRepository, base: string, head: string): Promise<FileChange[]> {
  const diff = await bare.git(['-c', 'core.quotePath=false', 'diff', '--find-renames', base, head]);
  const changes = parseDiff(diff.toString());
  const generated = await listGenerated(bare, base, changes);
  return changes.map((file) => (generated.has(file.path) ? { ...file, exclusion: 'marked as generated' } : file));
}

/** Asks git which files the base marks, by an attribute or by Go's header in the first line. */
async function listGenerated(bare: BareRepository, base: string, changes: readonly FileChange[]): Promise<Set<string>> {
  const existing = new Set((await bare.text(['ls-tree', '-r', '--name-only', '-z', base])).split('\0'));
  await bare.git(['read-tree', base]);
  const generated = new Set<string>();
  for (const { path } of changes) {
    const value = (await bare.text(['check-attr', '--cached', 'linguist-generated', '--', path])).split(': ').at(-1);
    const text = value === 'unspecified' && existing.has(path) ? await bare.text(['show', `${base}:${path}`]) : '';
    if (value === 'set' || value === 'true' || /^\/\/ .*Code generated .*DO NOT EDIT/.test(text)) generated.add(path);
  }
  await rm(join(bare.dir, 'index'));
  return generated;
}

export function parseDiff(diff: string): FileChange[] {
  return diff
    .split(/(?<=^|\n)diff --git /)
    .slice(1)
    .flatMap((section): FileChange[] => {
      const [header = '', ...hunks] = section.split('\n@@ ');
      const binary = /^Binary files (.+) and (.+) differ$/m.exec(header);
      if (binary !== null) return [{ path: pathOf(binary), lines: [], exclusion: 'binary' }];
      const names = /^--- (.+?)\t?\n\+\+\+ (.+?)\t?$/m.exec(header);
      // Only the name or the mode has changed.
      if (names === null) return [];
      const path = pathOf(names);
      const exclusion = Object.keys(NOT_SOURCE).find((reason) => NOT_SOURCE[reason]?.test(path));
      return [{ path, lines: hunks.flatMap(linesOf), exclusion }];
    });
}

function pathOf([, before = '', after = '']: RegExpExecArray): string {
  const name = after === '/dev/null' ? before : after;
  return (name.startsWith('"') ? name.slice(1, -1).replaceAll(/\\(["\\])/g, '$1') : name).slice('a/'.length);
}

function linesOf(hunk: string): ChangedLine[] {
  const [range = '', ...rows] = hunk.split('\n');
  const [, before, after] = /^-(\d+)\S* \+(\d+)/.exec(range) ?? [];
  const next = { '-': Number(before), '+': Number(after) };
  const lines: ChangedLine[] = [];
  for (const row of rows) {
    const sign = row[0];
    if (sign === '+' || sign === '-') lines.push({ sign, number: next[sign], text: row.slice(1) });
    if (sign === '+' || sign === ' ') next['+']++;
    if (sign === '-' || sign === ' ') next['-']++;
  }
  return lines;
}
