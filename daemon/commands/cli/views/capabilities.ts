import { CAPABILITY_NAMES, formatEquipment } from '#protocols/display/capability-text.ts';
import type { Equipment } from '#protocols/work/capabilities.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';
import { renderParagraph } from '../output/wrap.ts';

export interface EquipmentRow {
  readonly name: string;
  readonly capabilities: Equipment;
  /** The node runs no generals, so it announces only its forges. */
  readonly hasNoGenerals?: boolean;
}

const COLUMNS: readonly Column<EquipmentRow>[] = [
  { head: 'NODE', cell: ({ name }) => name },
  ...CAPABILITY_NAMES.map(
    (name): Column<EquipmentRow> => ({
      head: name.toUpperCase(),
      flexible: true,
      cell: ({ capabilities, hasNoGenerals }, { wide }) =>
        hasNoGenerals && name !== 'forges' ? '' : formatEquipment(capabilities, wide)[name],
    }),
  ),
];

/** Renders nothing without rows. */
export function renderEquipment(rows: readonly EquipmentRow[], display: Display): string {
  return rows.length === 0 ? '' : renderTable(rows, COLUMNS, display);
}

/** Renders a table, and below it what its nodes have and why some get no work. */
export function appendEquipment(
  table: string,
  rows: readonly EquipmentRow[],
  notes: readonly string[],
  display: Display,
): string {
  const paragraphs = notes.map((note) => renderParagraph(sanitize(note), display, { hanging: 2 }));
  const parts = [table, renderEquipment(rows, display), paragraphs.join('')];
  return parts.filter((part) => part !== '').join('\n');
}
