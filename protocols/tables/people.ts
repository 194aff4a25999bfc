import * as z from 'zod';
import { CountedStartSchema } from '../work/triggers.ts';
import { at, positionFields } from './fields.ts';

export const PEOPLE_ROWS = {
  /** Event id → the generals whose hourly limit it counts against. */
  counted_starts: CountedStartSchema.extend({ ...positionFields, at }),
  /** (`commit`, sha), (`pull` or `label`, repository, number) → time of the newest record that shows it as the mesh's work. */
  mesh_work: z.object({ at }),
} as const;
