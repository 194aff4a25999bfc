import { type Args, getString, usageError } from './args.ts';
import { selectPaint } from './output/paint.ts';
import { render } from './output/render.ts';
import { type Display, FORMATS, type Format, type Rendering } from './output/rendering.ts';
import type { Terminal } from './terminal.ts';

export function parseFormat(args: Args): Format {
  const text = getString(args, 'output') ?? 'table';
  const format = FORMATS.find((each) => each === text);
  if (format === undefined) throw usageError(`-o takes ${FORMATS.join(', ')}, not ${text}`);
  return format;
}

export function createDisplay({ stdout, env, now }: Terminal): Omit<Display, 'wide'> {
  return { paint: selectPaint(stdout, env), width: stdout.columns, now: now() };
}

/** Prints a view in the format of `-o`. */
export async function print<T>(view: T, rendering: Rendering<T>, args: Args, terminal: Terminal): Promise<void> {
  terminal.stdout.write(await render(view, parseFormat(args), rendering, createDisplay(terminal)));
}
