/** Returns the directory of a path; the root is the empty string. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Returns a directory and its ancestors, the nearest first. */
export function listAncestors(folder: string): string[] {
  return folder === '' ? [''] : [folder, ...listAncestors(folderOf(folder))];
}

export function isAtOrBelow(path: string, folder: string): boolean {
  return folder === '' || `${path}/`.startsWith(`${folder}/`);
}
