import type { Display, Format, Rendering } from './rendering.ts';
import { defuseCommands, escapeUnsafe, sanitize } from './sanitize.ts';

/** Renders a view in the given format. The text ends with a newline unless it is empty. */
export async function render<T>(
  view: T,
  format: Format,
  rendering: Rendering<T>,
  display: Omit<Display, 'wide'>,
): Promise<string> {
  switch (format) {
    case 'table':
      return defuseCommands(rendering.table(view, { ...display, wide: false }));
    case 'wide':
      return defuseCommands(rendering.table(view, { ...display, width: undefined, wide: true }));
    case 'json':
      return `${escapeUnsafe(JSON.stringify(view, null, 2))}\n`;
    case 'yaml':
      return toYaml(view);
    case 'name':
      return rendering
        .names(view)
        .map((name) => `${defuseCommands(sanitize(name))}\n`)
        .join('');
  }
}

/** The YAML package is loaded only when it is used, so that other formats do not wait for it. */
export async function toYaml(view: unknown): Promise<string> {
  const { stringifyYaml } = await import('./yaml.ts');
  return stringifyYaml(view);
}
