import { omitUndefined } from '../../../lib/omit-undefined.ts';
import { computeDigest } from '../../../protocols/ids.ts';
import type { FileMode } from '../../../protocols/repositories/file-mode.ts';
import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';

/** Path → text. */
export type Snapshot = Readonly<Record<string, string>>;
/** Path → mode; undefined for a regular file. The text of a link is its target. */
export type Modes = Readonly<Record<string, FileMode | undefined>>;

const CONTEXT = 3;

/** Lists the changes between two states of a repository as GitHub does. */
export function changesBetween(
  before: Snapshot,
  after: Snapshot,
  oldModes: Modes = {},
  modes: Modes = {},
): ChangedFile[] {
  const paths = [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (path) => before[path] !== after[path] || oldModes[path] !== modes[path],
  );
  return paths.map((path) => {
    const [old, now] = [linesOf(before[path]), linesOf(after[path])];
    const status = before[path] === undefined ? 'added' : after[path] === undefined ? 'removed' : 'modified';
    const file = { path, status, ...omitUndefined({ mode: modes[path], previousMode: oldModes[path] }) } as const;
    if (before[path] === after[path]) return { ...file, additions: 0, deletions: 0 };
    const blob = status !== 'removed' && { blobId: computeDigest(now, 40) };
    return { ...file, ...blob, additions: now.length, deletions: old.length, patch: patchOf(old, now) };
  });
}

function linesOf(text: string | undefined): readonly string[] {
  return text === undefined ? [] : text.replace(/\n$/, '').split('\n');
}

/** Returns a single hunk with everything between the common beginning and the common end. */
function patchOf(old: readonly string[], now: readonly string[]): string {
  let head = 0;
  while (head < Math.min(old.length, now.length) && old[head] === now[head]) head += 1;
  let tail = 0;
  const most = Math.min(old.length, now.length) - head;
  while (tail < most && old[old.length - 1 - tail] === now[now.length - 1 - tail]) tail += 1;
  const from = Math.max(0, head - CONTEXT);
  const after = Math.min(tail, CONTEXT);
  const [oldCount, nowCount] = [old.length - tail + after - from, now.length - tail + after - from];
  const at = (count: number) => `${count === 0 ? 0 : from + 1},${count}`;
  return [
    `@@ -${at(oldCount)} +${at(nowCount)} @@`,
    ...now.slice(from, head).map((line) => ` ${line}`),
    ...old.slice(head, old.length - tail).map((line) => `-${line}`),
    ...now.slice(head, now.length - tail).map((line) => `+${line}`),
    ...now.slice(now.length - tail, now.length - tail + after).map((line) => ` ${line}`),
  ].join('\n');
}
