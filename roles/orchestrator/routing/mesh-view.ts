import type { Offering } from './offering.ts';

/** The view of the mesh on which a routing decision is based. */
export interface MeshView {
  readonly org: string;
  readonly region: string;
  /** Whether nodes of that region are asked before others. */
  readonly nearFirst?: boolean;
  offerings(general: string): readonly Offering[];
  /** How often round robin has chosen this general so far. */
  cursor(general: string): number;
  /**
   * Whether the policy shares the event with a general of another org; undefined if it does not name that org. Absent: it
   * shares nothing.
   */
  readonly isShared?: (org: string, general: string) => boolean | undefined;
}
