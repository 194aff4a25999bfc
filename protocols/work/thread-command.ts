import * as z from 'zod';
import type { MeshEvent } from '../events/event.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';

/** What a channel can allow its askers to do in an incident's thread. `help` is always allowed. */
export const THREAD_COMMANDS = ['revert', 'issue', 'investigate'] as const;
export type ThreadCommand = (typeof THREAD_COMMANDS)[number];

/** Type of a question that a node with a forge credential answers by a write, without a model (T15). */
export const FORGE_COMMAND_TYPE = 'dev.mindmesh.command';

/** The `facts` of that event. */
const ForgeCommandSchema = z.object({
  name: z.enum(['revert', 'issue']),
  /** Where it writes. */
  repository: z.string(),
  /** The task whose diagnosis it acts on. */
  eventId: EventIdSchema,
  slot: SlotIdSchema,
});
export type ForgeCommand = z.infer<typeof ForgeCommandSchema>;

export function parseForgeCommand({ type, data }: Pick<MeshEvent, 'type' | 'data'>): ForgeCommand | undefined {
  const isCommand = type === FORGE_COMMAND_TYPE && data.question !== undefined && data.lentTo === undefined;
  return isCommand ? ForgeCommandSchema.safeParse(data.facts).data : undefined;
}

/** The `data` of its answer, unless it was refused. */
export const OpenedSchema = z.object({ url: z.string(), number: z.int() });

/** Follows `replay:` in the id of an investigation that a person requested. */
export const INVESTIGATE_ID_PREFIX = 'investigate-';

export function isRequestedInvestigation(id: string): boolean {
  return id.startsWith(`replay:${INVESTIGATE_ID_PREFIX}`);
}
