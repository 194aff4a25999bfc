import type { Forge } from '#roles/ports/forge/forge.ts';

/**
 * How the gate treats each method of a forge (T17).
 * passes: returns no text of a file · gated: obeys the file rules · raw: is not on the gated forge.
 */
export const FORGE_METHODS = {
  file: 'gated',
  paths: 'gated',
  changedFiles: 'gated',
  compare: 'gated',
  checkOutput: 'raw',
  activity: 'passes',
  baseBeforeMerge: 'passes',
  baseLag: 'passes',
  checks: 'passes',
  comments: 'passes',
  commits: 'passes',
  history: 'passes',
  isPrivate: 'passes',
  issue: 'passes',
  limitation: 'passes',
  names: 'passes',
  openPullRequest: 'passes',
  ownIssues: 'passes',
  permission: 'passes',
  pullRequest: 'passes',
  pullRequestsOf: 'passes',
  pushers: 'passes',
  reviewComments: 'passes',
  reviews: 'passes',
  rewrites: 'passes',
  tip: 'passes',
} as const satisfies MethodTable<Forge>;

export type MethodTable<Port> = Record<Exclude<keyof Port, 'isGated'>, 'passes' | 'gated' | 'raw'>;

type Method = keyof typeof FORGE_METHODS;
type MethodsThat<T> = Pick<Forge, { [M in Method]: (typeof FORGE_METHODS)[M] extends T ? M : never }[Method]>;

/** The forge in the parts of an agent, which cannot read files. A raw forge and a gated one both fit. */
export type SealedForge = MethodsThat<'passes'>;

/** The methods that read files. A raw forge and a gated one both fit. */
export type FileReads = MethodsThat<'gated'>;

/** A forge on which excluded files do not exist and keys are masked. It serves one repository. */
export interface GatedForge extends SealedForge, FileReads {
  readonly isGated: true;
}
