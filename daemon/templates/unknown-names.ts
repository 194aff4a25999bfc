import { findNearest } from '../../protocols/settings/nearest.ts';

/** The error message of Handlebars in strict mode for an unknown name, with its position. */
const UNKNOWN_NAME_ERROR = /^"(?<name>[^"]*)" not defined in .* - (?<line>\d+):(?<column>\d+)$/s;

/** Explains which name in a template is unknown, which one may be meant, and how to write literal braces. */
export function describeUnknownName(
  message: string,
  source: string,
  context: Readonly<Record<string, unknown>>,
): string {
  const { name = '', line = '', column = '' } = UNKNOWN_NAME_ERROR.exec(message)?.groups ?? {};
  if (name === '') return message;
  const rest = source.split('\n')[Number(line) - 1]?.slice(Number(column)) ?? '';
  const path = /^[\w.@/-]+/.exec(rest)?.[0] ?? name;
  const known = listContextNames(context);
  const guess = findNearest(path, known);
  const hint = guess === undefined ? `there are ${Object.keys(context).join(', ')}` : `did you mean {{${guess}}}`;
  return `line ${line} has {{${path}}}, which is not known; ${hint}. Write literal braces as \\{{`;
}

/** Returns names like `node` and `node.org`. */
function listContextNames(context: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(context).flatMap(([name, value]) => {
    const children = typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
    return [name, ...children.map((each) => `${name}.${each}`)];
  });
}
