import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { AnswerSchema } from '../work/result.ts';
import type { Endpoints } from './endpoint.ts';

/** What another org sent with a task, and what generals here answered. */
const LentTextSchema = z.object({
  eventId: EventIdSchema,
  org: z.string(),
  title: z.string(),
  /** The shared part of the event's data. */
  data: z.record(z.string(), z.unknown()),
  answers: z.array(z.object({ slot: SlotIdSchema, answer: AnswerSchema })),
});
export type LentText = z.infer<typeof LentTextSchema>;

export const LENT_ENDPOINTS = {
  /** @throws MeshError `not-found` for an event of this org, `org-text-deleted` */
  readPartnerText: {
    method: 'GET',
    path: '/v1/orgs/text',
    summary: 'The text that another organisation sent with a task, and the answer. Access is audited',
    access: 'operator',
    request: z.object({ id: z.string() }),
    argument: 'id',
    response: LentTextSchema,
  },
} as const satisfies Endpoints;
