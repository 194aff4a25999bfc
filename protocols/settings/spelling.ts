import * as z from 'zod';
import { childOf, coreOf, itemOf } from './shapes.ts';
import { isRecord } from './tree.ts';

/** Returns the text of a value in the file: `1.10` is a number to YAML, but may be the name of a branch. */
export type TextAt = (path: readonly PropertyKey[]) => string | undefined;

type Path = readonly PropertyKey[];

const SWITCH: Readonly<Record<string, boolean>> = {
  on: true,
  yes: true,
  true: true,
  off: false,
  no: false,
  false: false,
};

/**
 * Converts the spellings of people to what the schema accepts: `yes` for a switch, `"8086"` for a port, `a, b` for a
 * list of names. Valid values are unchanged. Known keys without a value are left out; unknown keys stay, so that they
 * are reported.
 */
export function respell(schema: z.ZodType, value: unknown, textAt: TextAt = () => undefined, path: Path = []): unknown {
  const core = coreOf(schema);
  if (core instanceof z.ZodUnion) return respellUnion(core, value, textAt, path);
  const item = itemOf(schema);
  if (item !== undefined) return respellList(item, value, textAt, path);
  if (!isRecord(value)) return respellWord(schema, value, textAt(path));
  const entries = Object.entries(value).flatMap(([name, each]): [string, unknown][] => {
    const child = childOf(schema, name);
    if (child === undefined) return [[name, each]];
    return each === null ? [] : [[name, respell(child, each, textAt, [...path, name])]];
  });
  return Object.fromEntries(entries);
}

function respellUnion(union: z.ZodUnion, value: unknown, textAt: TextAt, path: Path): unknown {
  if (union.safeParse(value).success) return value;
  for (const option of union.options) {
    if (!(option instanceof z.ZodType)) continue;
    const spelled = respell(option, value, textAt, path);
    if (option.safeParse(spelled).success) return spelled;
  }
  return value;
}

/** Splits a text at commas if no item can contain one. */
function respellList(item: z.ZodType, value: unknown, textAt: TextAt, path: Path): unknown {
  const isList = Array.isArray(value);
  const spelled = (isList ? value : [value]).flatMap((each: unknown, at) => {
    const one = respell(item, each, textAt, isList ? [...path, at] : path);
    if (typeof one !== 'string' || !one.includes(',') || item.safeParse(one).success) return [one];
    const parts = one.split(',').map((part) => part.trim());
    return parts.every((part) => item.safeParse(part).success) ? parts : [one];
  });
  return isList || spelled.length !== 1 ? spelled : spelled[0];
}

function respellWord(schema: z.ZodType, value: unknown, written: string | undefined): unknown {
  const text = typeof value === 'number' ? (written ?? String(value)) : String(value).trim();
  // YAML reads a whole number with points between its thousands as a small one.
  if (typeof value === 'number' && isWhole(schema) && /^\d{1,3}(\.\d{3})+$/.test(text)) return text;
  if (!['string', 'number', 'boolean'].includes(typeof value) || schema.safeParse(value).success) return value;
  const words = coreOf(schema) instanceof z.ZodEnum ? [text, text.toLowerCase()] : [text];
  const spellings = [...(typeof value === 'boolean' ? [] : words), ...numberIn(text), ...switchIn(schema, text)];
  return spellings.find((spelling) => schema.safeParse(spelling).success) ?? value;
}

function isWhole(schema: z.ZodType): boolean {
  const core = coreOf(schema);
  return core instanceof z.ZodNumber && core.isInt === true;
}

function numberIn(text: string): number[] {
  return /^-?\d+(\.\d+)?$/.test(text) ? [Number(text)] : [];
}

function switchIn(schema: z.ZodType, text: string): unknown[] {
  const isOn = SWITCH[text.toLowerCase()];
  if (isOn === undefined) return [];
  if (!isOn) return [false, 'off'];
  const core = coreOf(schema);
  const others = core instanceof z.ZodEnum ? core.options.filter((option) => option !== 'off') : [];
  // If a switch has only `off` and one other value, that value means on.
  return [
    true,
    'on',
    ...(core instanceof z.ZodEnum && core.options.includes('off') ? ['auto'] : []),
    ...(others.length === 1 ? others : []),
  ];
}
