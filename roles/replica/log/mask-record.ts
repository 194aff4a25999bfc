import { omitUndefined } from '#lib/omit-undefined.ts';
import type { EventData, MeshEvent } from '#protocols/events/event.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import type { Result } from '#protocols/work/result.ts';
import type { RunTask } from '#protocols/work/run.ts';
import { type Redact, redactJson, redactTexts } from '../../text/secrets/redact.ts';

type RecordFields<T extends RecordType> = readonly (keyof Extract<MeshRecord, { readonly type: T }>)[];

/**
 * Fields of each record that may quote text from people, models, programs or services. Other fields are identifiers and
 * must stay exact. Events are stored as they were sent, because approvals apply to their exact text, and are masked on
 * output.
 */
const TEXT_FIELDS: { readonly [T in RecordType]: RecordFields<T> } = {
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
  'node-forgotten': [],
  usage: [],
  'usage-totals': [],
  outcomes: [],
  // Masked before it is truncated, because masking afterwards could exceed the limit.
  lesson: [],
  action: ['payload'],
  conversation: ['analysis', 'text'],
  'code-generation': [],
  'approval-asked': ['what'],
  asked: ['question'],
  approval: ['reason'],
  // Masked below, within its limit.
  override: [],
  'session-order': ['text'],
  kept: [],
};

/** Returns a record of this node without secrets, as it may be written. */
export function maskRecord(record: MeshRecord, redact: Redact): MeshRecord {
  // Never longer than the original, which may already be as long as its schema or the record allows.
  const mask = (text: string) => redact(text).slice(0, text.length);
  if (record.type === 'run-requested') {
    return record.task === undefined ? record : { ...record, task: maskTask(record.task, mask) };
  }
  if (record.type === 'override') return { ...record, reason: mask(record.reason) };
  if (record.type === 'accepted') {
    return record.event === undefined ? record : { ...record, event: maskEvent(record.event, mask) };
  }
  const masked = mapFields(record, TEXT_FIELDS[record.type], (value) => redactJson(value, redact));
  return record.type === 'done' && masked.type === 'done' ? restoreSignedFields(masked, record.result) : masked;
}

type DoneRecord = Extract<MeshRecord, { readonly type: 'done' }>;

/** Signed and encrypted texts look like secrets, and become invalid if a character changes. */
function restoreSignedFields({ result, ...record }: DoneRecord, { sealed, sealedWith, lentBy }: Result): DoneRecord {
  const proof = lentBy?.proof;
  return {
    ...record,
    result: {
      ...result,
      ...omitUndefined({ sealed, sealedWith }),
      ...(result.lentBy && proof && { lentBy: { ...result.lentBy, proof } }),
    },
  };
}

/** Texts that people wrote. The variables of the run's job are instructions and stay as given. */
const TASK_TEXT_FIELDS = ['issue', 'pullRequest', 'promptModification'];

/** Masks the copy of an event that a record carries while the event's own record is not here. */
function maskEvent(event: MeshEvent, mask: Redact): MeshEvent {
  const { run, lentTo, ...data } = event.data;
  const masked = redactTexts(data, mask) as EventData;
  return { ...event, data: { ...masked, ...(run && { run: maskTask(run, mask) }), ...(lentTo && { lentTo }) } };
}

function maskTask(task: RunTask, mask: Redact): RunTask {
  return { ...task, spec: mapFields(task.spec, TASK_TEXT_FIELDS, (value) => redactTexts(value, mask)) } as RunTask;
}

function mapFields<T extends object>(source: T, names: readonly string[], transform: (value: unknown) => unknown): T {
  if (names.length === 0) return source;
  const fields = Object.entries(source).map(([name, value]) => [name, names.includes(name) ? transform(value) : value]);
  return Object.fromEntries(fields) as T;
}
