import * as z from 'zod';
import { SESSION_ORDERS } from '../records/agent-records.ts';

/** Why an order would have no effect, and what works instead. */
export const OrderRefusalSchema = z.object({ problem: z.string(), fix: z.string() });
export type OrderRefusal = z.infer<typeof OrderRefusalSchema>;

/** An order to an open task. It works now, unless it has a `refusal`. */
export const SessionActionSchema = z.object({ order: z.enum(SESSION_ORDERS), refusal: OrderRefusalSchema.optional() });
export type SessionAction = z.infer<typeof SessionActionSchema>;
