import type { Display } from './rendering.ts';

/** Indents every line that is not empty. */
export function indent(text: string, by = '  '): string {
  return text.replace(/^(?=.)/gm, by);
}

/** Returns the display for indented text: its window is narrower. */
export function narrowDisplay(display: Display, by = 2): Display {
  return { ...display, width: display.width === undefined ? undefined : display.width - by };
}
