import type { Paint } from './paint.ts';

/** Where and when a view is shown: what a rendering needs besides the view. */
export interface Display {
  readonly paint: Paint;
  /** Width of the window in columns; undefined: no limit. */
  readonly width: number | undefined;
  readonly wide: boolean;
  /** Wall-clock milliseconds, to compute ages. */
  readonly now: number;
}

export const FORMATS = ['table', 'wide', 'json', 'yaml', 'name'] as const;
export type Format = (typeof FORMATS)[number];

/** Renders a view as a table for people, and as names for scripts. */
export interface Rendering<T> {
  table(view: T, display: Display): string;
  names(view: T): readonly string[];
}
