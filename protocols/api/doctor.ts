import * as z from 'zod';
import type { Endpoints } from './endpoint.ts';

export const CheckViewSchema = z.object({
  /** What was checked. */
  name: z.string(),
  state: z.enum(['ok', 'warning', 'error']),
  /** The result, or the problem. */
  about: z.string(),
  fix: z.string().optional(),
  /** For programs. Only some results have one: `job-starting`, `no-model`, `not-checked`. */
  code: z.string().optional(),
  /** The nodes with this result, the responding node first. Absent for the whole org. */
  nodes: z.array(z.string()).optional(),
});
export type CheckView = z.infer<typeof CheckViewSchema>;

export const DOCTOR_ENDPOINTS = {
  doctor: {
    method: 'GET',
    path: '/v1/doctor',
    summary: 'Check the dependencies of all nodes',
    access: 'operator',
    answerMs: 60_000,
    response: z.array(CheckViewSchema),
  },
} as const satisfies Endpoints;
