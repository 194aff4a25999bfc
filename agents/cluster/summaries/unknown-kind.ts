import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { isFailureWord, judgeCondition } from './conditions.ts';
import { formatCondition, formatFields, type Summary } from './summary.ts';

/** Where controllers without conditions, such as Argo CD, report the state. */
const STATES = ['phase', 'state', 'health.status', 'sync.status', 'operationState.phase'];
const MESSAGES = ['message', 'health.message', 'operationState.message'];
const STATE_WORD = /^[A-Za-z]{1,30}$/;

/** Whether a field of the status reports the state, and is not a copy of the specification. */
export function isStateField(path: string, value: unknown): boolean {
  return MESSAGES.includes(path) || (STATES.includes(path) && STATE_WORD.test(String(value)));
}

/** Reads nothing of the specification, whose values may be secret. */
export function summarizeUnknownKind(object: JsonObject): Summary {
  const states = STATES.filter((path) => isStateField(path, readText(object, `status.${path}`)));
  const conditions = readObjects(object, 'status.conditions');
  const isBad = (condition: JsonObject) => ['failing', 'suspect'].includes(judgeCondition(condition) ?? '');
  const text = joinParts([
    formatFields(object, 'status', ...states),
    ...conditions.filter(isBad).map(formatCondition),
    ...conditions.filter((each) => !isBad(each)).map(({ type, status }) => formatCondition({ type, status })),
    formatFields(object, 'status', ...MESSAGES),
    ...readObjects(object, 'metadata.ownerReferences').map(({ kind, name }) => `owned by ${kind} ${name}`),
    readText(object, 'metadata.deletionTimestamp') !== '' && 'Terminating',
  ]);
  const hasBadState = states.some((path) => isFailureWord(readText(object, `status.${path}`)));
  return { text, isUnhealthy: hasBadState || conditions.some(isBad) };
}
