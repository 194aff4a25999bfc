import type { OutputStream } from '../terminal.ts';

type Style = (text: string) => string;

export interface Paint {
  readonly bold: Style;
  readonly dim: Style;
  readonly red: Style;
  readonly green: Style;
  readonly yellow: Style;
}

const ansiStyle =
  (open: number, close: number): Style =>
  (text) =>
    text === '' ? '' : `\u001b[${open}m${text}\u001b[${close}m`;

export const COLOURS: Paint = {
  bold: ansiStyle(1, 22),
  dim: ansiStyle(2, 22),
  red: ansiStyle(31, 39),
  green: ansiStyle(32, 39),
  yellow: ansiStyle(33, 39),
};

const unstyled: Style = (text) => text;
export const PLAIN: Paint = { bold: unstyled, dim: unstyled, red: unstyled, green: unstyled, yellow: unstyled };

/** Colours only on a terminal; obeys https://no-color.org and FORCE_COLOR. */
export function selectPaint(output: OutputStream, env: Readonly<Record<string, string | undefined>>): Paint {
  if (env.NO_COLOR) return PLAIN;
  if (env.FORCE_COLOR) return env.FORCE_COLOR === '0' ? PLAIN : COLOURS;
  return output.isTTY && env.TERM !== 'dumb' ? COLOURS : PLAIN;
}
