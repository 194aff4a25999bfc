import { readNumber, readObject, readText } from '#lib/fields.ts';
import { asList, isObject, type JsonObject } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { parseDuration } from '#protocols/settings/units.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { isFailureWord, isTrue, judgeCondition, matchWords, readTime } from './summaries/conditions.ts';
import { formatCondition, formatReason } from './summaries/summary.ts';

export interface Failure {
  /** Whether a condition with an agreed meaning reports the failure. */
  readonly isProven: boolean;
  /** The failing part of the status, with its reason and message. */
  readonly text: string;
  /** When the failure started, in milliseconds. */
  readonly since?: number;
}

/** An object inside a status, or the status itself, whose path is empty. */
interface Part {
  readonly path: string;
  readonly fields: JsonObject;
  readonly depth: number;
}

const MAX_DEPTH = 5;
const MAX_ITEMS = 100;
const MAX_PARTS = 1_000;
const MAX_FAILURES = 3;
const MAX_FAILURE_CHARS = 300;
/** A new object gets this long to become ready, unless it reports an error. */
const STARTING_MS = 5 * 60_000;
const DEFAULT_TIMEOUT_MS = HOUR_MS;
/** A controller needs a moment to report that a timeout has passed. */
const TIMEOUT_MARGIN_MS = 60_000;

const STATE_FIELD = /(?:phase|state|status|health|result)$/i;
const STATE = /^[A-Za-z][A-Za-z_ -]{0,60}$/;
const ERROR_FIELD = /^(?:err|errors?|failure)(?:Msg|Message|Reason|Description)?$/;
const READINESS = /Ready$|^Available$|^Healthy$/;
const END_FIELDS = ['completionTime', 'completionTimestamp', 'finishedAt', 'finishTime', 'endTime', 'failureTime'];

const isCopyOrPast = matchWords('spec|template|config|values|parameters|inputs?|outputs?|history|previous');
const isRestWord = matchWords('suspend(?:ed)?|paused?|stopped|halted|hibernat\\w+|cancell?ed');
const isUnusedWord = matchWords('disabled|not (?:enabled|required)|scaled to zero|completed|succeeded');
const isEndWord = matchWords('succeeded|completed?');
const isWaitWord = matchWords(
  'progress(?:ing)?(?! deadline)|pending|a?waiting|dependenc\\w+ not ready',
  '(?:creat|initiali[sz]|provision|start|install|deploy|issu|reconcil|updat|upgrad|scal|delet|terminat)ing',
);
/** `Progressing` is missing, because it stays true after a rollout. */
const isWorkWord = matchWords('reconciling|issuing');
/** These words only repeat that the object does not work yet. */
const isVagueWord = matchWords('unavailable|not ready|missing|out of sync');

/** Judges the status of an object of any kind. No value of its specification is returned, because it may be secret. */
export function judgeStatus(object: JsonObject, now: number): Failure | undefined {
  const status = readObject(object, 'status');
  // Healthy clusters keep the objects of runs that failed long ago.
  const endedAt = END_FIELDS.map((name) => readTime(status, name)).find(Boolean);
  if (isAtRest(object) || now - (endedAt ?? now) > DAY_MS) return undefined;
  const isGiven = matchSpec(object);
  const isNew = now - (readTime(object, 'metadata.creationTimestamp') ?? 0) < STARTING_MS;
  const failures = listParts(status, isCopyOrPast)
    .flatMap((part) =>
      /conditions?$/i.test(part.path) && part.fields.type !== undefined
        ? (findConditionFailure(part, object, now) ?? [])
        : listFieldFailures(part, isNew, isGiven).map((text): Failure => ({ isProven: false, text, since: endedAt })),
    )
    .concat(findStuckPhase(object, now) ?? [])
    .sort((a, b) => Number(b.isProven) - Number(a.isProven));
  const [first] = failures;
  if (first === undefined) return undefined;
  const texts = [...new Set(failures.map(({ text }) => text))].slice(0, MAX_FAILURES);
  return {
    isProven: first.isProven && now - (endedAt ?? now) <= HOUR_MS,
    text: texts.map(truncateUnmasked).join(', '),
    since: first.since,
  };
}

/** The text is masked later, and half a secret would not be recognised, so the last word is omitted too. */
function truncateUnmasked(text: string): string {
  return text.length <= MAX_FAILURE_CHARS
    ? text
    : truncate(text, MAX_FAILURE_CHARS).replace(/[\d ]{0,20}\S{0,100}…$/, '…');
}

/** Whether the object is suspended, stopped, scaled to zero or successfully finished. */
function isAtRest(object: JsonObject): boolean {
  const [spec, status] = [readObject(object, 'spec'), readObject(object, 'status')];
  const isSwitch = ([name, value]: [string, unknown]) =>
    (value === true || value === 'true') && /(?:^|\/)(?:suspend(?:ed)?|paused?|stop(?:ped)?)$/.test(name);
  return (
    spec.replicas === 0 ||
    [spec, readObject(object, 'metadata.annotations')].some((each) => Object.entries(each).some(isSwitch)) ||
    Object.entries(status).some(([name, value]) => STATE_FIELD.test(name) && isRestWord(value) && !isError(value)) ||
    (isEndWord(status.phase) && !isError(status.phase)) ||
    hasTrueCondition(object, isRestWord)
  );
}

function hasTrueCondition(object: JsonObject, isWanted: (type: unknown) => boolean): boolean {
  return listSome(readObject(object, 'status').conditions).some(
    (each) => isTrue(each) && isWanted(each.type) && !isError(each.type),
  );
}

function isError(name: unknown): boolean {
  return isFailureWord(name) && !isVagueWord(name);
}

function findConditionFailure({ path, fields }: Part, object: JsonObject, now: number): Failure | undefined {
  const verdict = judgeCondition(fields);
  if (verdict === undefined || verdict === 'good') return undefined;
  if (!isError(fields.reason) && (isRestWord(fields.reason) || isUnusedWord(fields.reason))) return undefined;
  const since = readTime(fields, 'lastTransitionTime');
  const deadline = findDeadline(fields, object, since);
  if (deadline !== undefined && now <= deadline) return undefined;
  const isOldRun = (fields.type === 'Succeeded' || fields.type === 'Failed') && now - (since ?? now) > HOUR_MS;
  // Without a time, the wait may have started a moment ago.
  const isProven = verdict === 'failing' && !isOldRun && (deadline === undefined || since !== undefined);
  return { isProven, text: joinParts([path.replace(/\.?conditions?$/, ''), formatCondition(fields)], ' '), since };
}

/** Returns until when a condition may be bad, if the controller is still at work. */
function findDeadline(condition: JsonObject, object: JsonObject, since: number | undefined): number | undefined {
  const hasError = isError(condition.reason) || isError(condition.type);
  // Many controllers advance the generation of the whole status only on success, so that one cannot excuse an error.
  const observed = condition.observedGeneration ?? (hasError || readObject(object, 'status').observedGeneration);
  if (typeof observed === 'number' && observed < readNumber(object, 'metadata.generation'))
    return Math.max(since ?? 0, readLastWrite(object, 'status')) + readTimeout(object);
  if (hasError) return undefined;
  if (condition.status === 'Unknown' || isWaitWord(condition.reason) || hasTrueCondition(object, isWorkWord))
    return (since ?? readLastWrite(object)) + readTimeout(object);
  const createdAt = readTime(object, 'metadata.creationTimestamp');
  return createdAt && READINESS.test(readText(condition, 'type')) ? createdAt + STARTING_MS : undefined;
}

/** A phase has no time of its own, but it is at least as old as the last write. */
function findStuckPhase(object: JsonObject, now: number): Failure | undefined {
  const [phase, since] = [readText(object, 'status.phase'), readLastWrite(object)];
  const isStuck = STATE.test(phase) && isWaitWord(phase) && since > 0 && now - since > readTimeout(object);
  return isStuck ? { isProven: false, text: `phase ${phase}`, since } : undefined;
}

function readLastWrite(object: JsonObject, exceptSubresource?: string): number {
  const times = listSome(readObject(object, 'metadata').managedFields)
    .filter(({ subresource = '' }) => subresource !== exceptSubresource)
    .map((write) => readTime(write, 'time') ?? 0);
  return Math.max(readTime(object, 'metadata.creationTimestamp') ?? 0, ...times);
}

function readTimeout(object: JsonObject): number {
  const own =
    parseDuration(readText(object, 'spec.timeout')) ||
    1_000 * (readNumber(object, 'spec.progressDeadlineSeconds') || readNumber(object, 'spec.activeDeadlineSeconds'));
  return own > 0 ? own + TIMEOUT_MARGIN_MS : DEFAULT_TIMEOUT_MS;
}

/** Lists the fields that have a word of failure as their state, or that hold an error. */
function listFieldFailures(
  { path, fields, depth }: Part,
  isNew: boolean,
  isGiven: (value: unknown) => boolean,
): string[] {
  const isBad = isNew ? isError : isFailureWord;
  return Object.entries(fields).flatMap(([name, field]) => {
    const value = asList(field)[0] ?? field;
    const isState = STATE_FIELD.test(name) && typeof value === 'string' && STATE.test(value) && isBad(value);
    const isMessage = depth <= 1 && ERROR_FIELD.test(name) && typeof value === 'string' && /[a-z] [a-z]/i.test(value);
    const isFlag = !isNew && depth === 0 && name === 'healthy' && value === false;
    if (!isFlag && (!(isState || isMessage) || isGiven(value))) return [];
    const reason = isState && ![fields.reason, fields.message].some(isGiven) && formatReason(fields);
    return `${joinParts([path, name], '.')} ${value}${reason ? ` (${reason})` : ''}`;
  });
}

/** A status may copy its specification under any name, so a text that the specification has is never shown. */
function matchSpec(object: JsonObject): (value: unknown) => boolean {
  let values: ReadonlySet<unknown> | undefined;
  return (value) => {
    values ??= new Set(listParts(readObject(object, 'spec')).flatMap(({ fields }) => Object.values(fields).flat()));
    return typeof value === 'string' && value !== '' && values.has(value);
  };
}

/** The outer parts come first, so that the limits omit only details. */
function listParts(root: JsonObject, isSkipped: (name: string) => boolean = () => false): Part[] {
  const parts: Part[] = [{ path: '', fields: root, depth: 0 }];
  for (const { path, fields, depth } of parts) {
    if (depth === MAX_DEPTH || parts.length >= MAX_PARTS) break;
    for (const [name, value] of Object.entries(fields).slice(0, MAX_ITEMS)) {
      if (typeof value !== 'object' || isSkipped(name)) continue;
      for (const each of isObject(value) ? [value] : listSome(value))
        parts.push({ path: joinParts([path, name], '.'), fields: each, depth: depth + 1 });
    }
  }
  return parts;
}

function listSome(list: unknown): JsonObject[] {
  return asList(list).slice(0, MAX_ITEMS).filter(isObject);
}
