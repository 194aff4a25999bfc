import stringWidth from 'string-width';
import { sumBy } from '#lib/sum.ts';
import type { Paint } from './paint.ts';
import type { Display } from './rendering.ts';
import { sanitize } from './sanitize.ts';
import { wrap } from './wrap.ts';

export interface Column<Row> {
  readonly head: string;
  cell(row: Row, display: Display): string;
  /** Shown only with `-o wide`. */
  readonly wide?: true;
  readonly right?: true;
  /** Holds ids: on a terminal, only a short unique suffix is shown. Commands accept such suffixes. */
  readonly id?: true;
  /** May be truncated in a narrow window. */
  readonly flexible?: true;
  /** For the last column, if it is flexible: a long text continues on the next lines instead. */
  readonly wraps?: true;
  /** Omitted if the window is too narrow, the lowest number first, except with `-o wide`. */
  readonly optional?: number;
  paint?(row: Row, paint: Paint, now: number): (text: string) => string;
}

const GAP = '  ';
/** Columns are never truncated below this width. */
const MIN_COLUMN_WIDTH = 8;
/** Optional columns are omitted before a flexible one is truncated below this width. */
const READABLE_COLUMN_WIDTH = 24;

/** Renders aligned rows below their headers, truncated to the width of the window. */
export function renderTable<Row>(rows: readonly Row[], columns: readonly Column<Row>[], display: Display): string {
  if (rows.length === 0) return '(none)\n';
  const visible = selectColumns(rows, columns, display);
  const cells = formatCells(rows, visible, display);
  const widths = fitWidths(visible, cells, display.width);
  const head = renderLine(
    visible.map((column, i) => [column, column.head, widths[i] ?? 0, display.paint.dim] as const),
  );
  const wrapLast = (text: string) => wrapCell(text, visible.at(-1), widths.at(-1) ?? 0);
  const body = rows.flatMap((row, r) =>
    splitRow(cells[r] ?? [], wrapLast).map((texts) =>
      renderLine(
        visible.map(
          (column, i) =>
            [column, texts[i] ?? '', widths[i] ?? 0, column.paint?.(row, display.paint, display.now)] as const,
        ),
      ),
    ),
  );
  return `${[head, ...body].join('\n')}\n`;
}

/** Returns the columns that a table shows in this window. */
export function selectColumns<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  display: Display,
): readonly Column<Row>[] {
  if (display.wide) return columns;
  const visible = columns.filter(({ wide }) => wide !== true);
  const [leastUseful] = visible.filter(({ optional }) => optional !== undefined).sort(byUsefulness);
  if (display.width === undefined || leastUseful === undefined) return visible;
  const widths = fitWidths(visible, formatCells(rows, visible, display), display.width, READABLE_COLUMN_WIDTH);
  if (measureLine(widths) <= display.width) return visible;
  return selectColumns(
    rows,
    visible.filter((column) => column !== leastUseful),
    display,
  );
}

function formatCells<Row>(rows: readonly Row[], columns: readonly Column<Row>[], display: Display): string[][] {
  const cells = rows.map((row) => columns.map((column) => sanitize(column.cell(row, display)) || '-'));
  if (display.width === undefined || display.wide) return cells;
  const suffixLengths = columns.map(({ id }, i) => id && findUniqueSuffixLength(cells.map((row) => row[i] ?? '')));
  return cells.map((row) => row.map((text, i) => shortenId(text, suffixLengths[i] ?? text.length)));
}

function byUsefulness<Row>(a: Column<Row>, b: Column<Row>): number {
  return (a.optional ?? 0) - (b.optional ?? 0);
}

function measureLine(widths: readonly number[]): number {
  return sumBy(widths, (each) => each + GAP.length) - GAP.length;
}

/** Returns the cells of each line of a row. */
function splitRow(cells: readonly string[], wrapLast: (text: string) => string[]): (readonly string[])[] {
  const lines = wrapLast(cells.at(-1) ?? '');
  return lines.map((line, i) => [...cells.slice(0, -1).map((text) => (i === 0 ? text : '')), line]);
}

function wrapCell<Row>(text: string, column: Column<Row> | undefined, width: number): string[] {
  return column?.wraps && widthOf(text) > width ? wrap(text, width) : [text];
}

/** A shorter suffix would soon be ambiguous. */
const MIN_ID_LENGTH = 8;
/** Generated ids are longer. */
const MAX_NAME_LENGTH = 20;

/** Keeps a name that a person chose, as in `github:discussion-4`, because a part of a word looks corrupt. */
function shortenId(id: string, length: number): string {
  const name = id.slice(id.indexOf(':') + 1);
  return id.slice(-Math.max(length, name.length <= MAX_NAME_LENGTH ? name.length : 0));
}

/** Returns the shortest suffix length at which all distinct texts still differ. */
function findUniqueSuffixLength(texts: readonly string[]): number {
  const distinct = new Set(texts);
  for (let length = MIN_ID_LENGTH; ; length++) {
    if (new Set([...distinct].map((text) => text.slice(-length))).size === distinct.size) return length;
  }
}

type Cell = readonly [
  column: { readonly right?: true },
  text: string,
  width: number,
  brush: ((text: string) => string) | undefined,
];

function renderLine(cells: readonly Cell[]): string {
  const padded = cells.map(([column, text, width, style], i) => {
    const short = truncateToWidth(text, width);
    const space = ' '.repeat(width - widthOf(short));
    const painted = style === undefined ? short : style(short);
    if (column.right) return space + painted;
    return i === cells.length - 1 ? painted : painted + space;
  });
  return padded.join(GAP);
}

function fitWidths<Row>(
  columns: readonly Column<Row>[],
  cells: readonly (readonly string[])[],
  width?: number,
  minWidth = MIN_COLUMN_WIDTH,
): number[] {
  const widths = columns.map(({ head }, i) => Math.max(widthOf(head), ...cells.map((row) => widthOf(row[i] ?? ''))));
  if (width === undefined) return widths;
  for (;;) {
    const over = measureLine(widths) - width;
    if (over <= 0) return widths;
    const widest = columns.reduce(
      (best, column, i) => (column.flexible && (widths[i] ?? 0) > (widths[best] ?? minWidth) ? i : best),
      -1,
    );
    if (widest === -1) return widths;
    widths[widest] = Math.max(minWidth, (widths[widest] ?? 0) - over);
  }
}

/** Truncates by terminal columns, of which a character may take none, one or two. */
function truncateToWidth(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  let kept = '';
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    if (widthOf(kept + segment) >= width) break;
    kept += segment;
  }
  return `${kept}…`;
}

/** The first text that is not ASCII costs 35 ms of setup, and the ellipsis is often the only such character. */
function widthOf(text: string): number {
  return stringWidth(text.replaceAll('…', '.'));
}
