import * as z from 'zod';
import { AuditLineSchema } from '../records/audit-line.ts';
import { CountedStartSchema } from '../work/triggers.ts';
import { at, positionFields } from './fields.ts';

export const PEOPLE_ROWS = {
  /** Event id → the generals whose hourly limit it counts against. */
  counted_starts: CountedStartSchema.extend({ ...positionFields, at }),
  /** (`commit`, sha), (`pull` or `label`, repository, number) → time of the newest record that shows it as the mesh's work. */
  mesh_work: z.object({ at }),
  /** (time, id) → a person's decision, and the time of the newest record that holds it. */
  people_decisions: z.object({ line: AuditLineSchema, at }),
} as const;
