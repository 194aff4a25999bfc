import * as z from 'zod';

/** What people, and programs that fill in a missing value, write to disable something. */
export const OFF_WORDS: readonly string[] = ['off', 'false', 'no', 'none', 'null', 'never', 'disabled', '0'];
export const ON_WORDS: readonly string[] = ['on', 'true', 'yes', 'enabled'];

export function isOff(value: unknown): boolean {
  return isOneOf(OFF_WORDS, value);
}

/** Whether a value looks like that of a switch, so it must not be taken for a name. */
export function isSwitchWord(value: unknown): boolean {
  return isOff(value) || isOneOf(ON_WORDS, value);
}

/** An optional value that `off` or an empty string unsets, also if another source sets it. */
export function optionalOrOff<T extends z.ZodType>(schema: T) {
  return z.preprocess((value) => (isOff(value) || value === '' ? undefined : value), schema.optional());
}

/** Like `listOf`, for names that get access or are connected to: `off` is no such name, but an empty list. */
export function listOrOff<T extends z.ZodType>(item: T) {
  return z.preprocess(
    (value) => (value === undefined ? value : [value].flat().filter((each) => !isOff(each))),
    z.array(item),
  );
}

/** Keys that restrict something. A key without a value counts as not set, which here would lift the restriction. */
export const RESTRICTIONS = z.registry();
export const BLANK_MESSAGE = 'has no value: set one, or delete the key';

function isOneOf(words: readonly string[], value: unknown): boolean {
  return typeof value !== 'object' && words.includes(String(value).trim().toLowerCase());
}
