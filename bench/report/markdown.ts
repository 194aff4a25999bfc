import { type ByThread, describeThreads } from '../thread-cpu.ts';

/** Returns a Markdown table; cells are text. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Formats a number with grouped thousands and three significant digits; whole numbers have no decimals. */
export function number(value: number): string {
  const digits = Number.isInteger(value) || value >= 100 ? 0 : value >= 10 ? 1 : 2;
  const [whole = '', fraction] = value.toFixed(digits).split('.');
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ' ');
  return fraction === undefined ? grouped : `${grouped}.${fraction}`;
}

/** Returns a paragraph about processor time by thread; nothing if it was not measured. */
export function threadsLine(unit: string, { threadMicros = {} }: { readonly threadMicros?: ByThread } = {}): string {
  if (Object.keys(threadMicros).length === 0) return '';
  return `\n\nProcessor time of mindmesh per ${unit}: ${describeThreads(threadMicros)}.`;
}
