/** Identifies a build of mindmesh. */
export interface Build {
  readonly version: string;
  /** Abbreviated, with `-dirty` if there were uncommitted changes. Absent if unknown. */
  readonly commit?: string;
}

/** Name of the file, beside a bundle's package.json, that holds its commit. */
export const COMMIT_FILE = 'COMMIT';

/** Formats a build as a semantic version with build metadata: `0.7.0+1a2b3c4`. */
export function formatBuild({ version, commit }: Build): string {
  return commit === undefined ? version : `${version}+${commit}`;
}
