import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

interface TableProps {
  /** For each column, its title or its whole header cell. */
  readonly columns: readonly ComponentChildren[];
  /** The rows. */
  readonly children: ComponentChildren;
}

/** Scrolls sideways in a narrow window, also by keyboard. An arrow shows that columns are hidden. */
export function Table({ columns, children }: TableProps) {
  const box = useRef<HTMLDivElement>(null);
  const [hasMore, setHasMore] = useState(false);
  const measure = () => {
    const { scrollWidth = 0, scrollLeft = 0, clientWidth = 0 } = box.current ?? {};
    setHasMore(scrollWidth - scrollLeft - clientWidth > 1);
  };
  useEffect(() => {
    const observer = new ResizeObserver(measure);
    for (const element of [box.current, box.current?.firstElementChild]) if (element) observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be focusable (WCAG 2.1.1)
    <div ref={box} class="wide" tabIndex={0} onScroll={measure}>
      <table>
        <thead>
          <tr>{columns.map((column, at) => (typeof column === 'string' ? <th key={at}>{column}</th> : column))}</tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
      {hasMore && <span class="more-columns" aria-hidden="true" />}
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
