import * as z from 'zod';
import { digestOf, EventIdSchema, slotOf } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { ACTION_PAYLOAD_BYTES, type ActionRecord } from '../../../protocols/records/agent-records.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/tables.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';

/** What a person did through the operator API. */
export interface Act {
  /** Name of the endpoint, e.g. `orderSession`. */
  readonly name: string;
  /** Who called, as far as it is proved. */
  readonly by: string;
  readonly request: unknown;
  readonly answer: unknown;
}

export interface ActsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
}

/** The general and slot under which the audit lists people. */
const PEOPLE = slotOf('people');
/** Records that share a commit. */
const AT_ONCE = 100;
const AboutSchema = z.object({ eventId: EventIdSchema, subject: z.string().optional() });

/** Adds an act to the audit, beside the actions of agents, for each event that its answer names. */
export async function recordAct({ name, by, request, answer }: Act, parts: ActsParts): Promise<void> {
  if (Array.isArray(answer)) {
    for (let from = 0; from < answer.length; from += AT_ONCE) {
      const some = answer.slice(from, from + AT_ONCE);
      await Promise.all(some.map((each) => recordAct({ name, by, request, answer: each }, parts)));
    }
    return;
  }
  const about = AboutSchema.safeParse(answer);
  if (!about.success) return;
  const { eventId, subject = (await loadStory(eventId, parts)).event?.subject } = about.data;
  const { journal, runtime } = parts;
  const record: ActionRecord = {
    v: WIRE_VERSION,
    type: 'action',
    at: timestamp(runtime),
    eventId,
    slot: PEOPLE,
    actionId: `act-${digestOf([eventId, runtime.ulid()], 20)}`,
    ...(subject !== undefined && { conversationId: subject }),
    agentType: PEOPLE,
    actionType: kebab(name),
    payload: payloadOf(request),
    actor: by,
  };
  await journal.append(record);
}

/** Leaves out the task of a run: every viewer reads the audit, and the variables of a run may be secret. */
function payloadOf(request: unknown): unknown {
  const { by: _by, task: _task, ...given } = Object(request);
  return Buffer.byteLength(JSON.stringify(given)) <= ACTION_PAYLOAD_BYTES ? given : { cut: true };
}

function kebab(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
