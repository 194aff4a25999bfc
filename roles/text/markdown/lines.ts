/** Markers of the quotes and lists that may contain a line. */
export const CONTAINER_PREFIX = '(?:[ \\t>]|[-+*][ \\t]|\\d{1,9}[.)][ \\t])*';
export const CONTAINERS = new RegExp(CONTAINER_PREFIX, 'y');

/** Returns where the next line begins: the end of the text after the last one. */
export function findNextLine(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end + 1;
}

export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text) ?? undefined;
}
