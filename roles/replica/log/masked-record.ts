import type { EventData, MeshEvent } from '../../../protocols/event.ts';
import type { MeshRecord, RecordType } from '../../../protocols/records/record.ts';
import type { Result } from '../../../protocols/result.ts';
import type { RunTask } from '../../../protocols/run.ts';
import { type Redact, redactJson, redactTexts } from '../../text/secrets/redact.ts';

type FieldsOf<T extends RecordType> = readonly (keyof Extract<MeshRecord, { readonly type: T }>)[];

/**
 * Fields of each record that may repeat text from people, models, programs or services. Other fields name things and
 * must stay exact. Events are stored as they were sent, because approvals hold for exactly their text, and are masked
 * on their way out.
 */
const TEXTS: { readonly [T in RecordType]: FieldsOf<T> } = {
  card: [],
  event: [],
  distribution: [],
  accepted: [],
  started: [],
  done: ['result'],
  failed: ['message', 'fix'],
  'handed-back': [],
  superseded: [],
  dead: ['reason'],
  retried: [],
  dropped: [],
  intended: [],
  effect: [],
  session: ['state'],
  'run-requested': ['task'],
  'run-admitted': [],
  'run-begun': [],
  'run-ended': ['message', 'left'],
  settled: [],
  'general-status': [],
  usage: [],
  'usage-totals': [],
  action: ['payload'],
  conversation: ['analysis', 'text'],
  'code-generation': [],
  'approval-asked': ['what'],
  approval: ['reason'],
  'session-order': ['text'],
  kept: [],
};

/** Returns a record of this node without secrets, as it may be written. */
export function maskedRecord(record: MeshRecord, redact: Redact): MeshRecord {
  // Never longer than the original, which may already be as long as its schema or the record allows.
  const mask = (text: string) => redact(text).slice(0, text.length);
  if (record.type === 'run-requested') {
    return record.task === undefined ? record : { ...record, task: maskedTask(record.task, mask) };
  }
  if (record.type === 'accepted') {
    return record.event === undefined ? record : { ...record, event: maskedEvent(record.event, mask) };
  }
  const masked = withFields(record, TEXTS[record.type], (value) => redactJson(value, redact));
  return record.type === 'done' && masked.type === 'done' ? withExact(masked, record.result) : masked;
}

type Done = Extract<MeshRecord, { readonly type: 'done' }>;

/** Signed and encrypted texts look like secrets, and are worth nothing once a character has changed. */
function withExact({ result, ...record }: Done, { sealed, sealedWith, lentBy }: Result): Done {
  const proof = lentBy?.proof;
  return {
    ...record,
    result: {
      ...result,
      ...(sealed !== undefined && { sealed }),
      ...(sealedWith !== undefined && { sealedWith }),
      ...(result.lentBy && proof && { lentBy: { ...result.lentBy, proof } }),
    },
  };
}

/** Texts that people wrote. The variables of the run's job are instructions and stay as given. */
const WRITTEN = ['issue', 'pullRequest', 'promptModification'];

/** Masks the copy of an event that a record carries while the event's own record is not here. */
function maskedEvent(event: MeshEvent, mask: Redact): MeshEvent {
  const { run, lentTo, ...data } = event.data;
  const masked = redactTexts(data, mask) as EventData;
  return { ...event, data: { ...masked, ...(run && { run: maskedTask(run, mask) }), ...(lentTo && { lentTo }) } };
}

function maskedTask(task: RunTask, mask: Redact): RunTask {
  return { ...task, spec: withFields(task.spec, WRITTEN, (value) => redactTexts(value, mask)) } as RunTask;
}

function withFields<T extends object>(of: T, names: readonly string[], change: (value: unknown) => unknown): T {
  if (names.length === 0) return of;
  const fields = Object.entries(of).map(([name, value]) => [name, names.includes(name) ? change(value) : value]);
  return Object.fromEntries(fields) as T;
}
