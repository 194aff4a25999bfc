import type { ConfigRow } from '#protocols/api/operator.ts';
import type { KeyInfo } from '../../../../node/config/keys.ts';
import { renderFacts } from '../../output/facts.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { textWidth, wrap, wrapValue } from '../../output/wrap.ts';

const COLUMNS: readonly Column<ConfigRow>[] = [
  { head: 'KEY', cell: ({ key }) => key },
  {
    head: 'FROM',
    cell: ({ source }) => source,
    paint: ({ source }, paint) => (source === 'default' ? paint.dim : paint.green),
  },
  { head: 'VALUE', flexible: true, cell: ({ value }) => formatValue(value) },
];

export const configRendering: Rendering<readonly ConfigRow[]> = {
  names: (rows) => rows.map(({ key }) => key),
  table: (rows, display) => renderTable(rows, COLUMNS, display),
};

/** One key: its description, valid values, current value and source, and the flags and variables that set it. */
export interface KeyView {
  readonly key: string;
  readonly help: string;
  readonly takes: string;
  readonly default?: unknown;
  readonly value?: unknown;
  readonly source: string;
  readonly flags: readonly string[];
  readonly variables: readonly string[];
}

export function buildKeyView(info: KeyInfo, row: ConfigRow | undefined): KeyView {
  return {
    key: info.key,
    help: info.help,
    takes: info.takes,
    default: info.fallback,
    value: row?.value,
    source: row?.source ?? 'not set',
    flags: info.flags.map(({ name, value }) => `--${name} ${value}`),
    variables: info.variables.map(({ name }) => name),
  };
}

export const keyRendering: Rendering<KeyView> = {
  names: ({ key }) => [key],
  table: (view, display) => {
    const width = textWidth(display, '  variable  '.length);
    const listValueRows = (label: string, value: unknown) =>
      wrapValue(value === undefined ? '-' : formatValue(value), width).map((line): [string, string] => [label, line]);
    const rows: [string, string][] = [
      ...listValueRows('value', view.value),
      ['from', view.source],
      ...listValueRows('default', view.default),
      ['accepts', view.takes],
      ...view.flags.map((flag): [string, string] => ['flag', flag]),
      ...view.variables.map((name): [string, string] => ['variable', name]),
      ['file', `${view.key} in mindmesh.yaml`],
    ];
    const help = view.help === '' ? '' : `${wrap(view.help, textWidth(display, 0)).join('\n')}\n`;
    return `${display.paint.bold(view.key)}\n${help}\n${renderFacts(rows, display)}`;
  },
};

function formatValue(value: unknown): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value.join(', ') || '[]';
  return JSON.stringify(value);
}
