import type { MeshRecord } from '../../protocols/records/record.ts';

interface Draw {
  readonly random: () => number;
  readonly below: (limit: number) => number;
  /** Of one of a few events. */
  readonly number: number;
  readonly fields: { readonly at: number };
}

/** What a capability's `random-records.ts` exports: records that fill its tables, and collide in them. */
export type ListMakers = (draw: Draw) => (() => MeshRecord)[];
