import { type ByThread, describeThreads } from '../thread-cpu.ts';

/** The text of a case on each page, which follows its command. A case without text has no section there. */
export interface Section {
  /** For docs/performance.md: the figures that a user needs. */
  readonly manual?: string;
  /** For bench/README.md: baselines, profiles and measurements of single components. */
  readonly details?: string;
}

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

/** Returns a sentence about processor time by thread; nothing if it was not measured. */
export function threadsLine(unit: string, { threadMicros = {} }: { readonly threadMicros?: ByThread } = {}): string {
  if (Object.keys(threadMicros).length === 0) return '';
  return `Processor time of mindmesh per ${unit}: ${describeThreads(threadMicros)}.`;
}

/** Joins the paragraphs that are not empty. */
export function paragraphs(...texts: readonly string[]): string {
  return texts.filter((text) => text !== '').join('\n\n');
}

/** Whether a row of a comparison is a lower bound or a release of mindmesh, and not an alternative for users. */
export function isBaseline([, who = '']: readonly string[]): boolean {
  return /^(?:bare\b|least\b|mindmesh \w)/.test(who);
}
