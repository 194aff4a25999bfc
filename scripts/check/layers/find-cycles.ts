import type { SourceFile } from './read-source.ts';
import { resolveImport } from './resolve-import.ts';

/** An import from one file or subdirectory into another. */
export interface Edge {
  readonly from: string;
  readonly to: string;
  readonly file: string;
  readonly line: number;
  readonly specifier: string;
}

/**
 * Returns the imports that are part of a cycle between the sub-folders of `parent`, type imports included. The files
 * directly in `parent` count as one more folder.
 */
export function findFolderCycles(files: readonly SourceFile[], parent: string): Edge[] {
  const edges = files.flatMap((source) => listEdges(source, parent));
  const targets = Map.groupBy(edges, ({ from }) => from);
  const reaches = (start: string, goal: string): boolean => {
    const seen = new Set([start]);
    for (const folder of seen) for (const { to } of targets.get(folder) ?? []) seen.add(to);
    return seen.has(goal);
  };
  return edges.filter(({ from, to }) => reaches(to, from));
}

/** Returns an import that closes each cycle between files, type imports included. */
export function findFileCycles(files: readonly SourceFile[]): Edge[] {
  const unvisited = new Map(files.map(({ file, imports }) => [file, imports]));
  const visit = (file: string, importers: readonly string[]): Edge[] => {
    const imports = unvisited.get(file) ?? [];
    unvisited.delete(file);
    return imports.flatMap(({ specifier = '', line }) => {
      const to = resolveImport(file, specifier) ?? '';
      return importers.includes(to) ? [{ from: file, to, file, line, specifier }] : visit(to, [...importers, file]);
    });
  };
  return files.flatMap(({ file }) => visit(file, []));
}

function listEdges({ file, imports }: SourceFile, parent: string): Edge[] {
  const from = findSubFolder(file, parent);
  if (from === undefined) return [];
  return imports.flatMap(({ specifier = '', line }) => {
    const to = findSubFolder(resolveImport(file, specifier) ?? '', parent);
    return to === undefined || to === from ? [] : [{ from, to, file, line, specifier }];
  });
}

/** Empty for a file directly in `parent`, undefined for one outside. */
function findSubFolder(path: string, parent: string): string | undefined {
  return path.startsWith(parent) ? path.slice(parent.length, path.indexOf('/', parent.length) + 1 || 0) : undefined;
}
