/** Resolves a relative path against a directory of a repository, whose root is ''. Returns undefined if it leaves it. */
export function resolvePath(folder: string, relative: string): string | undefined {
  const names: string[] = [];
  for (const name of `${folder}/${relative}`.split('/')) {
    if (name === '..' && names.pop() === undefined) return undefined;
    if (!['', '.', '..'].includes(name)) names.push(name);
  }
  return names.join('/');
}
