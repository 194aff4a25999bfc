/** Returns the part of their URL that the jobs of an Actions run share, on GitHub and on Gitea. */
export function findActionsRun(url = ''): string | undefined {
  return /\/actions\/runs\/\d+/.exec(url)?.[0];
}
