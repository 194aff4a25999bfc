import { isPathReadable } from '#roles/text/patterns/selection.ts';
import { namesKeyFile } from '#roles/text/secrets/key-files.ts';
import { maskKeys, mayHoldKeys } from '#roles/text/secrets/mask-keys.ts';

/** Decides what of a repository may reach a model or a service (T17). */
export interface FileRules {
  /** False for a file that a pattern with `!` excludes. */
  isReadable(path: string): boolean;
  /** Whether `show` may change the text of a file. */
  mayMask(path: string): boolean;
  /** Returns the text of a readable file without the values of its keys. */
  show(path: string, text: string): string;
}

/** @throws MeshError `exclusions-unknown` */
export type LoadPaths = () => Promise<readonly string[]>;

/** @param patterns `reviews.paths` */
export function toFileRules(patterns: readonly string[]): FileRules {
  const mayMask = (path: string) => mayHoldKeys(path) && !namesKeyFile(patterns, path);
  return {
    isReadable: (path) => isPathReadable(patterns, path),
    mayMask,
    show: (path, text) => (mayMask(path) ? maskKeys(path, text) : text),
  };
}

/** @throws MeshError `exclusions-unknown` */
export async function loadFileRules({ reviewedPaths }: { readonly reviewedPaths?: LoadPaths }): Promise<FileRules> {
  return toFileRules((await reviewedPaths?.()) ?? []);
}

/** Returns the readable files as they may be shown. */
export function showFiles(texts: ReadonlyMap<string, string>, rules: FileRules): Map<string, string> {
  const readable = [...texts].filter(([path]) => rules.isReadable(path));
  return new Map(readable.map(([path, text]) => [path, rules.show(path, text)]));
}
