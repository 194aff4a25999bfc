import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

/** Height of a row, as in the style sheet. */
const ROW_REM = 3.75;
/** Rows beyond the edges, so that the keyboard can walk out of the window. */
const SPARE = 8;

interface LongListProps<T> {
  readonly items: readonly T[];
  readonly keyOf: (item: T) => string;
  readonly row: (item: T) => ComponentChildren;
  /** Called when the end comes into view. */
  readonly more?: (() => void) | undefined;
}

/** Draws only the rows that are in the window, so that ten thousand cost no more than ten. */
export function LongList<T>({ items, keyOf, row, more }: LongListProps<T>) {
  const list = useRef<HTMLUListElement>(null);
  const [[first, last], setRange] = useState<readonly [number, number]>([0, 40]);
  const height = ROW_REM * Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
  useEffect(() => {
    let frame = 0;
    const look = () => {
      frame = 0;
      const top = list.current?.getBoundingClientRect().top ?? 0;
      const from = Math.max(0, Math.floor(-top / height) - SPARE);
      const to = Math.ceil((innerHeight - top) / height) + SPARE;
      setRange((known) => (known[0] === from && known[1] === to ? known : [from, to]));
      if (to >= items.length) more?.();
    };
    const later = () => {
      frame ||= requestAnimationFrame(look);
    };
    look();
    addEventListener('scroll', later, { passive: true });
    addEventListener('resize', later);
    return () => {
      cancelAnimationFrame(frame);
      removeEventListener('scroll', later);
      removeEventListener('resize', later);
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
