import { readText } from '#lib/fields.ts';
import { asObject, isObject, type JsonObject } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { isFailureWord, judgeCondition, splitWords } from './summaries/conditions.ts';
import { formatCondition } from './summaries/summary.ts';

export interface Failure {
  /** Whether a condition with an agreed meaning reports the failure. */
  readonly isProven: boolean;
  /** The failing part of the status, with its reason and message. */
  readonly text: string;
  /** When the failure started, in milliseconds. */
  readonly since?: number;
}

const MAX_DEPTH = 5;
const MAX_FIELDS = 2_000;
const MAX_FAILURES = 3;
const MAX_FAILURE_CHARS = 300;
const DEFAULT_TIMEOUT_MS = 60 * 60_000;

const SKIPPED_FIELD = /\b(?:spec|template|config|values|history|previous)\b/;
const STATE_FIELD = /\b(?:phase|state|status|health|result)$/;
const STATE = /^[A-Za-z_ -]{1,40}$/;
const RESTING = /\b(?:suspended|paused|stopped|hibernat\w+|disabled|cancell?ed|completed)\b/;
const WAITING = /\b(?:progress\w*|pending|waiting|creating|reconciling|issuing|dependency not ready)\b/;

/** Judges the status of an object of any kind. No value of its specification is returned, because it may be secret. */
export function judgeStatus(object: JsonObject, now: number): Failure | undefined {
  if (['suspend', 'paused'].some((name) => readText(object, `spec.${name}`) === 'true')) return undefined;
  const failures = listParts(asObject(object.status))
    .flatMap(({ path, part }): Failure[] => {
      if (!/conditions$/i.test(path))
        return Object.entries(part)
          .filter(
            ([name, value]) => STATE_FIELD.test(splitWords(name)) && STATE.test(String(value)) && isFailureWord(value),
          )
          .map(([name, value]) => ({ isProven: false, text: `${joinParts([path, name], '.')} ${value}` }));
      const [verdict, reason] = [judgeCondition(part), splitWords(part.reason)];
      if (verdict === undefined || verdict === 'good' || RESTING.test(reason)) return [];
      const since = Date.parse(readText(part, 'lastTransitionTime')) || undefined;
      if ((part.status === 'Unknown' || WAITING.test(reason)) && now - (since ?? now) < DEFAULT_TIMEOUT_MS) return [];
      return [{ isProven: verdict === 'failing', text: formatCondition(part), since }];
    })
    .sort((a, b) => Number(b.isProven) - Number(a.isProven));
  const texts = failures.slice(0, MAX_FAILURES).map(({ text }) => truncate(text, MAX_FAILURE_CHARS));
  return failures[0] && { ...failures[0], text: texts.join(', ') };
}

function listParts(status: JsonObject) {
  const parts = [{ path: '', part: status, depth: 0 }];
  for (const { path, part, depth } of parts)
    for (const [name, value] of Object.entries(part))
      for (const each of depth < MAX_DEPTH && !SKIPPED_FIELD.test(splitWords(name)) ? [value].flat() : [])
        if (isObject(each) && parts.length < MAX_FIELDS)
          parts.push({ path: joinParts([path, name], '.'), part: each, depth: depth + 1 });
  return parts;
}
