import * as z from 'zod';
import type { MeshEvent } from '../events/event.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import type { Result } from './result.ts';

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

/** A command is stored with the kind `question`, but is not listed as one. */
export function isListedAsKind(event: { readonly kind: string; readonly type: string }, kind: string): boolean {
  return event.kind === kind && !(kind === 'question' && event.type === FORGE_COMMAND_TYPE);
}

const OpenedSchema = z.object({ url: z.string(), number: z.int() });
export type Opened = z.infer<typeof OpenedSchema>;

/** Returns the pull request or issue that a command has opened or found. A model's word for that never counts. */
export function parseOpened({ engine, answer }: Pick<Result, 'engine' | 'answer'>): Opened | undefined {
  return engine === 'model' ? undefined : OpenedSchema.safeParse(answer.data).data;
}

/** Follows `replay:` in the id of an investigation that a person requested. */
export const INVESTIGATE_ID_PREFIX = 'investigate-';

export function isRequestedInvestigation(id: string): boolean {
  return id.startsWith(`replay:${INVESTIGATE_ID_PREFIX}`);
}
