import type * as z from 'zod';
import { plural } from '#lib/plural.ts';

const MAX_ISSUES = 3;

/** The beginnings of zod's own messages. Any other message comes from our schemas, and is already a predicate. */
const DEFAULT_MESSAGE = /^(?:Invalid |Too (?:small|big)|Unrecognized key)/;

const TYPE_NAMES: Readonly<Record<string, string>> = {
  array: 'an array',
  tuple: 'an array',
  object: 'an object',
  record: 'an object',
  string: 'a string',
  number: 'a number',
  int: 'an integer',
  boolean: 'a boolean',
};

const LENGTH_UNITS: Readonly<Record<string, string>> = { string: 'character', array: 'item' };

/** Describes a validation error in one line, such as "`labels` is missing; `number` must be at least 1". */
export function describeZodError({ issues }: z.ZodError): string {
  const shown = issues.slice(0, MAX_ISSUES).map((issue) => `${formatSubject(issue.path)} ${describeZodIssue(issue)}`);
  const omitted = issues.length - shown.length;
  return `${shown.join('; ')}${omitted > 0 ? ` (and ${plural(omitted, 'more problem')})` : ''}`;
}

function formatSubject(path: readonly PropertyKey[]): string {
  const key = path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
  return key === '' ? 'the value' : `\`${key.replace(/^\./, '')}\``;
}

/** Returns what is wrong with a value, to follow its name. */
export function describeZodIssue(issue: z.core.$ZodIssue): string {
  if (!DEFAULT_MESSAGE.test(issue.message)) return issue.message;
  switch (issue.code) {
    case 'invalid_type':
      return describeType(issue);
    case 'invalid_value':
      return `must be ${issue.values.map((value) => (typeof value === 'string' ? `"${value}"` : String(value))).join(' or ')}`;
    case 'too_small':
    case 'too_big':
      return describeBound(issue);
    case 'invalid_format':
      return issue.pattern !== undefined && issue.format === 'regex'
        ? `must match ${issue.pattern}`
        : `must have the format ${issue.format}`;
    case 'unrecognized_keys':
      return `has unknown keys: ${issue.keys.join(', ')}`;
    case 'invalid_union':
      return 'matches none of the allowed forms';
    default:
      return 'is invalid';
  }
}

function describeType({ expected, message }: z.core.$ZodIssueInvalidType): string {
  // An issue does not carry its input, so only the message has the actual type.
  const [, actual] = /received (\w+)/.exec(message) ?? [];
  if (actual === 'undefined') return 'is missing';
  const requirement = `must be ${TYPE_NAMES[expected] ?? expected}`;
  return actual === undefined ? requirement : `${requirement}, not ${TYPE_NAMES[actual] ?? actual}`;
}

/** Describes an exceeded limit with its unit, such as "must have at most 4000 characters". */
export function describeBound(issue: z.core.$ZodIssueTooSmall | z.core.$ZodIssueTooBig): string {
  const [bound, inclusive, exclusive] =
    issue.code === 'too_small' ? [issue.minimum, 'at least', 'more than'] : [issue.maximum, 'at most', 'less than'];
  const comparison = issue.inclusive === false ? exclusive : inclusive;
  const unit = LENGTH_UNITS[issue.origin];
  return unit === undefined
    ? `must be ${comparison} ${bound}`
    : `must have ${comparison} ${plural(Number(bound), unit)}`;
}
