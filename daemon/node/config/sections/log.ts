import * as z from 'zod';
import type { Section } from '../section.ts';
import { asText } from '../values.ts';

export const LOG_FORMATS = ['auto', 'json', 'text'] as const;
const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'silent'] as const;

const schema = z
  .strictObject({
    level: z.enum(LOG_LEVELS).default('info').describe('Lowest level that is logged; silent logs nothing.'),
    format: z
      .enum(LOG_FORMATS)
      .default('auto')
      .describe('Format of the log. `auto` writes readable text to a terminal, and JSON otherwise.'),
  })
  .prefault({});

export const logSection = {
  name: 'log',
  about: 'The log, on standard error: one line per message.',
  schema,
  variables: [
    { name: 'LOG_LEVEL', key: 'log.level', parse: (text) => text.trim().toLowerCase() },
    { name: 'LOG_FORMAT', key: 'log.format', parse: (text) => text.trim().toLowerCase() },
    {
      name: 'RUST_LOG',
      key: 'log.level',
      parse: parseRustLogLevel,
      help: 'In `info,mindmesh=debug`, the directive for mindmesh applies, otherwise the global level.',
    },
  ],
  flags: [
    {
      name: 'log-level',
      key: 'log.level',
      parse: asText,
      value: 'LEVEL',
      help: 'trace, debug, info, warn, error or silent',
    },
    {
      name: 'log',
      key: 'log.format',
      parse: asText,
      value: 'FORMAT',
      help: 'json or text; default: text on a terminal',
    },
  ],
} as const satisfies Section;

/** Reads the filter syntax of Rust's env_logger. A filter that names only other programs sets nothing. */
function parseRustLogLevel(text: string): unknown {
  const parts = text
    .toLowerCase()
    .split('/', 1)
    .flatMap((filters) => filters.split(','))
    .map((part) => part.trim())
    .filter((part) => part !== '');
  const own = parts.find((part) => part.startsWith('mindmesh='))?.slice('mindmesh='.length);
  const level = own ?? parts.find((part) => !part.includes('='));
  return level === 'off' ? 'silent' : level;
}
