import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatCondition, formatFields, isBadIfTrue, type Summary } from './summary.ts';

/** Where controllers without conditions, such as Argo CD, report the state. */
const STATES = ['phase', 'state', 'health.status', 'sync.status', 'operationState.phase'];
const MESSAGES = ['message', 'health.message', 'operationState.message'];
const STATE_WORD = /^[A-Za-z]{1,30}$/;
const BAD_STATE = /^(?:fail|error|degraded|missing|outofsync|invalid|unhealthy)/i;
/** Of other conditions, such as `Reconciling`, it is unknown which status is good. */
const BAD_IF_FALSE = /Ready$|Available$|Healthy$|^(?:Synced|Accepted|Established|Succeeded)$/;

/** Whether a field of the status reports the state, and is not a copy of the specification. */
export function isStateField(path: string, value: unknown): boolean {
  return MESSAGES.includes(path) || (STATES.includes(path) && STATE_WORD.test(String(value)));
}

/** Reads nothing of the specification, whose values may be secret. */
export function summarizeUnknownKind(object: JsonObject): Summary {
  const states = STATES.filter((path) => isStateField(path, readText(object, `status.${path}`)));
  const conditions = readObjects(object, 'status.conditions');
  const isBad = ({ type, status = 'True' }: JsonObject) =>
    status === 'True' ? isBadIfTrue(type) : BAD_IF_FALSE.test(String(type));
  const text = joinParts([
    formatFields(object, 'status', ...states),
    ...conditions.filter(isBad).map(formatCondition),
    ...conditions.filter((each) => !isBad(each)).map(({ type, status }) => formatCondition({ type, status })),
    formatFields(object, 'status', ...MESSAGES),
    ...readObjects(object, 'metadata.ownerReferences').map(({ kind, name }) => `owned by ${kind} ${name}`),
    readText(object, 'metadata.deletionTimestamp') !== '' && 'Terminating',
  ]);
  const hasBadState = states.some((path) => BAD_STATE.test(readText(object, `status.${path}`)));
  return { text, isUnhealthy: hasBadState || conditions.some(isBad) };
}
