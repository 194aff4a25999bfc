import { plural } from '#lib/plural.ts';
import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { countTopFolders, type TouchedPath } from './paths.ts';
import { formatList, type Signal, signal } from './signal.ts';

/** Measurements of a change, as far as the event has them. */
export interface ChangeSize {
  readonly additions?: number;
  readonly deletions?: number;
  readonly files?: number;
  readonly commits?: number;
}

export function measureChange({ data }: MeshEvent, paths: readonly TouchedPath[]): ChangeSize {
  const { pullRequest, push } = data;
  const files = pullRequest?.changedFiles ?? (push && paths.length);
  const commits = pullRequest?.commits ?? push?.commitCount;
  return {
    additions: pullRequest?.additions,
    deletions: pullRequest?.deletions,
    files,
    commits,
  };
}

/** Size classes: the exclusive upper limit of changed lines, the name and the severity. */
const SIZE_CLASSES: readonly (readonly [below: number, name: string, severity: Severity])[] = [
  [10, 'tiny', 'info'],
  [100, 'small', 'info'],
  [500, 'medium', 'low'],
  [1_000, 'large', 'medium'],
  [Number.POSITIVE_INFINITY, 'huge', 'high'],
];
const FILE_COUNT_SEVERITIES: readonly (readonly [above: number, severity: Severity])[] = [
  [100, 'high'],
  [30, 'medium'],
  [10, 'low'],
];
const MANY_COMMITS = 20;
const MANY_FOLDERS = 4;
/** A change counts as mostly deletions above this ratio of deletions to additions, and from this many lines. */
const MOSTLY_DELETIONS = { ratio: 3, lines: 50 };

export function countChangedLines({ additions, deletions }: ChangeSize): number | undefined {
  return additions === undefined && deletions === undefined ? undefined : (additions ?? 0) + (deletions ?? 0);
}

export function classifySize(lines: number): readonly [name: string, severity: Severity] {
  const [, name, severity] = SIZE_CLASSES.find(([below]) => lines < below) ?? [0, 'huge', 'high' as const];
  return [name, severity];
}

export function detectSizeSignals(size: ChangeSize, paths: readonly TouchedPath[]): Signal[] {
  const signals = [...detectTotalSize(size)];
  const { additions = 0, deletions = 0, commits } = size;
  if (deletions >= MOSTLY_DELETIONS.lines && deletions > additions * MOSTLY_DELETIONS.ratio) {
    signals.push(
      signal(
        'mostly-deletions',
        'low',
        'The change mostly removes lines',
        `${deletions} lines removed, ${additions} added`,
      ),
    );
  }
  if (commits !== undefined && commits > MANY_COMMITS) {
    signals.push(signal('many-commits', 'low', 'Many commits at once', plural(commits, 'commit')));
  }
  const folders = [...countTopFolders(paths).keys()];
  if (folders.length >= MANY_FOLDERS) {
    signals.push(
      signal(
        'spread',
        'medium',
        'The change spans many directories',
        `${folders.length} top-level directories: ${formatList(folders)}`,
      ),
    );
  }
  return signals;
}

function detectTotalSize(size: ChangeSize): Signal[] {
  const lines = countChangedLines(size);
  const { files, additions = 0, deletions = 0 } = size;
  if (lines === undefined && files === undefined) return [];
  const [name, byLines] = lines === undefined ? [undefined, 'info' as const] : classifySize(lines);
  const byFiles = FILE_COUNT_SEVERITIES.find(([above]) => (files ?? 0) > above)?.[1] ?? 'info';
  const measures = [
    ...(lines === undefined ? [] : [`${plural(lines, 'changed line')} (+${additions} −${deletions})`]),
    ...(files === undefined ? [] : [plural(files, 'file')]),
    ...(size.commits === undefined ? [] : [plural(size.commits, 'commit')]),
  ];
  const title = name === undefined ? `The change touches ${plural(files ?? 0, 'file')}` : `The change is ${name}`;
  return [signal('size', isAtLeast(byFiles, byLines) ? byFiles : byLines, title, measures.join(', '))];
}
