import { formatSize } from '../../../protocols/settings/size.ts';
import { formatDuration } from '../../../protocols/settings/units.ts';

/** A row of docs/limits.md, in Markdown. The value comes from the constant that the code enforces. */
type Limit = readonly [what: string, value: string, whenExceeded: string];

/** Rows by heading. The guides link to the headings. */
export type Limits = Readonly<Record<string, readonly Limit[]>>;

const UNIT_NAMES: Readonly<Record<string, string>> = { d: 'days', m: 'min' };

/** `12 000 characters` */
export function count(value: number, unit = ''): string {
  return `${value.toLocaleString('en').replaceAll(',', ' ')} ${unit}`.trim();
}

export const characters = (value: number): string => count(value, 'characters');

export const filesAndSize = (files: number, bytes: number): string => `${count(files, 'files')}, ${size(bytes)}`;

/** `256 KiB` */
export function size(bytes: number): string {
  const [, value, unit] = splitUnit(formatSize(bytes));
  return count(Number(value), unit || 'bytes');
}

/** `30 s` */
export function duration(ms: number): string {
  const [, value, unit = ''] = splitUnit(formatDuration(ms));
  return value === '1' && unit === 'd' ? '24 h' : count(Number(value), UNIT_NAMES[unit] ?? unit);
}

function splitUnit(text: string): readonly string[] {
  return /^([\d.]+)(\D*)$/.exec(text) ?? [];
}
