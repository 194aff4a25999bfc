import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE, OUTPUT_OPTIONS, QUERY_OPTIONS } from '../options.ts';

export const CONFIG_COMMANDS: CommandTable = [
  { name: 'config', summary: 'View, validate and explain the configuration' },
  {
    name: 'config view',
    summary: 'Show all configuration values and their sources',
    options: [
      { name: 'changed', type: 'switch', help: 'show only non-default values' },
      { name: 'running', type: 'switch', help: 'show the values of the running daemon' },
      ...QUERY_OPTIONS,
    ],
    load: () => import('./view.ts'),
  },
  {
    name: 'config validate',
    summary: 'Validate the file, variables and secrets without starting a node',
    options: [...OUTPUT_OPTIONS, CONFIG_FILE],
    load: () => import('./validate.ts'),
  },
  {
    name: 'config explain',
    summary: 'Describe a key, its valid values and the source of its value',
    operands: [{ name: 'key', help: 'dotted key, e.g. mesh.port', required: true }],
    options: [...OUTPUT_OPTIONS, CONFIG_FILE],
    load: () => import('./explain.ts'),
  },
  {
    name: 'config docs',
    summary: 'Print the configuration reference as Markdown',
    load: () => import('./docs.ts'),
  },
];
