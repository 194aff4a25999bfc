import { CAPABILITY_NAMES, formatCapabilities } from '../../../protocols/display/capability-text.ts';
import type { Capabilities } from '../../../protocols/work/capabilities.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';
import { renderParagraph } from '../output/wrap.ts';

export interface CapabilityRow {
  readonly name: string;
  readonly capabilities: Capabilities;
  /** The node runs no generals, so it announces only its forges. */
  readonly hasNoGenerals?: boolean;
}

const COLUMNS: readonly Column<CapabilityRow>[] = [
  { head: 'NODE', cell: ({ name }) => name },
  ...CAPABILITY_NAMES.map(
    (name): Column<CapabilityRow> => ({
      head: name.toUpperCase(),
      flexible: true,
      cell: ({ capabilities, hasNoGenerals }, { wide }) =>
        hasNoGenerals && name !== 'forges' ? '' : formatCapabilities(capabilities, wide)[name],
    }),
  ),
];

/** Renders nothing without rows. */
export function renderCapabilities(rows: readonly CapabilityRow[], display: Display): string {
  return rows.length === 0 ? '' : renderTable(rows, COLUMNS, display);
}

/** Renders a table, and below it what its nodes have and why some get no work. */
export function appendCapabilities(
  table: string,
  rows: readonly CapabilityRow[],
  notes: readonly string[],
  display: Display,
): string {
  const paragraphs = notes.map((note) => renderParagraph(sanitize(note), display, { hanging: 2 }));
  const parts = [table, renderCapabilities(rows, display), paragraphs.join('')];
  return parts.filter((part) => part !== '').join('\n');
}
