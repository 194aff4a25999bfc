import type { Site } from './site.ts';

/** One feature through one interface. */
export interface Feature {
  readonly name: string;
  readonly via: string;
  /** What is ten times as large at the large site. */
  readonly input: string;
  /** The work should not depend on that input. */
  readonly isConstant?: boolean;
  /** No node takes part. */
  readonly isLocal?: boolean;
  /** Prepares the input, and returns the work that is measured. That work throws unless it has its usual result. */
  prepare(site: Site): Work | Promise<Work>;
}

type Work = () => Promise<unknown>;
