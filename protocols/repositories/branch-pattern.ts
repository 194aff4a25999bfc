/**
 * Other tools take regular expressions, so `.*` is a wildcard where no branch has a dot. After a letter, it may be
 * meant either way, and the reading that reviews more wins.
 */
export function toBranchGlob(pattern: string, excludes: boolean): string {
  return pattern.replaceAll(excludes ? /(?<=^|[/_-])\.\*/g : /(?<=^|[/_\p{L}-])\.\*/gu, '**');
}
