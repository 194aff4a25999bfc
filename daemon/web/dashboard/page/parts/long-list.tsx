import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

/** Height of a row, as in the style sheet. */
const ROW_REM = 3.75;
/** Rows rendered outside the viewport, so that keyboard navigation can reach them. */
const OVERSCAN_ROWS = 8;

interface LongListProps<T> {
  readonly items: readonly T[];
  readonly keyOf: (item: T) => string;
  readonly row: (item: T) => ComponentChildren;
  /** Called when the end comes into view. */
  readonly more?: () => void;
}

/** A virtualized list: renders only the rows in the viewport, so that ten thousand cost no more than ten. */
export function LongList<T>({ items, keyOf, row, more }: LongListProps<T>) {
  const list = useRef<HTMLUListElement>(null);
  const [[first, last], setRange] = useState<readonly [number, number]>([0, 40]);
  const height = ROW_REM * Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
  useEffect(() => {
    let frame = 0;
    const updateRange = () => {
      frame = 0;
      const top = list.current?.getBoundingClientRect().top ?? 0;
      const from = Math.max(0, Math.floor(-top / height) - OVERSCAN_ROWS);
      const to = Math.ceil((innerHeight - top) / height) + OVERSCAN_ROWS;
      setRange((current) => (current[0] === from && current[1] === to ? current : [from, to]));
      if (to >= items.length) more?.();
    };
    const scheduleUpdate = () => {
      frame ||= requestAnimationFrame(updateRange);
    };
    updateRange();
    addEventListener('scroll', scheduleUpdate, { passive: true });
    addEventListener('resize', scheduleUpdate);
    return () => {
      cancelAnimationFrame(frame);
      removeEventListener('scroll', scheduleUpdate);
      removeEventListener('resize', scheduleUpdate);
    };
  }, [items.length, height, more]);
  return (
    <ul ref={list} class="rows" style={{ height: `${items.length * height}px`, paddingTop: `${first * height}px` }}>
      {items.slice(first, last).map((item) => (
        <li key={keyOf(item)}>{row(item)}</li>
      ))}
    </ul>
  );
}
