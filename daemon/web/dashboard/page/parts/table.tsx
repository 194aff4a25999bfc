import type { ComponentChildren } from 'preact';

interface TableProps {
  /** For each column, its title or its whole header cell. */
  readonly columns: readonly ComponentChildren[];
  /** The rows. */
  readonly children: ComponentChildren;
}

/** Scrolls sideways in a narrow window, also by keyboard. */
export function Table({ columns, children }: TableProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be focusable (WCAG 2.1.1)
    <div class="wide" tabIndex={0}>
      <table>
        <thead>
          <tr>{columns.map((column, at) => (typeof column === 'string' ? <th key={at}>{column}</th> : column))}</tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function renderNumberHeader(title: string) {
  return <th class="number">{title}</th>;
}

/** Only screen readers get the title. */
export function renderHiddenHeader(title: string) {
  return (
    <th>
      <span class="hidden">{title}</span>
    </th>
  );
}
