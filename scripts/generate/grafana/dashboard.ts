import { sumBy } from '../../../lib/sum.ts';
import type { Panel, PanelRow } from './panels.ts';

/** The grid of Grafana has 24 columns. */
const COLUMNS = 24;
const HEIGHTS = { title: 1, numbers: 4, graphs: 8 } as const;
const DATA_SOURCE = { type: 'prometheus', uid: '$datasource' } as const;

/** Returns the JSON model of the dashboard, as Grafana 9 and later import it. */
export function dashboardOf(rows: readonly PanelRow[]): object {
  return {
    uid: 'mindmesh',
    title: 'mindmesh',
    tags: ['mindmesh'],
    schemaVersion: 37,
    timezone: 'browser',
    time: { from: 'now-6h', to: 'now' },
    refresh: '1m',
    // Shares the crosshair between all graphs.
    graphTooltip: 1,
    templating: { list: [dataSourceVariable(), nodeVariable()] },
    panels: numbered(rows.flatMap((row, i) => placed(row, rows.slice(0, i)))),
  };
}

function dataSourceVariable(): object {
  return { name: 'datasource', label: 'Prometheus', type: 'datasource', query: 'prometheus' };
}

function nodeVariable(): object {
  return {
    name: 'instance',
    label: 'Node',
    type: 'query',
    datasource: DATA_SOURCE,
    query: { query: 'label_values(mindmesh_open_events, instance)', refId: 'nodes' },
    // Read again whenever the selected time changes.
    refresh: 2,
    sort: 1,
    multi: true,
    includeAll: true,
    allValue: '.*',
    current: { text: 'All', value: '$__all' },
  };
}

/** Returns the title of a row and its panels side by side, below the rows before it. */
function placed({ title, panels, isNumbers = false }: PanelRow, above: readonly PanelRow[]): object[] {
  const y = sumBy(above, (row) => HEIGHTS.title + heightOf(row));
  const below = y + HEIGHTS.title;
  const edge = (i: number) => Math.round((i * COLUMNS) / panels.length);
  return [
    { type: 'row', title, collapsed: false, gridPos: { x: 0, y, w: COLUMNS, h: HEIGHTS.title }, panels: [] },
    ...panels.map((panel, i) => ({
      ...(isNumbers ? numberPanel(panel) : graphPanel(panel)),
      gridPos: { x: edge(i), y: below, w: edge(i + 1) - edge(i), h: heightOf({ isNumbers }) },
    })),
  ];
}

function heightOf({ isNumbers = false }: Pick<PanelRow, 'isNumbers'>): number {
  return isNumbers ? HEIGHTS.numbers : HEIGHTS.graphs;
}

function numberPanel(panel: Panel): object {
  const { unit, redFrom } = panel;
  const red = redFrom === undefined ? [] : [{ color: 'red', value: redFrom }];
  const thresholds = {
    mode: 'absolute',
    steps: [{ color: redFrom === undefined ? 'text' : 'green', value: null }, ...red],
  };
  return {
    type: 'stat',
    ...panelOf(panel, { instant: true }),
    fieldConfig: {
      defaults: { unit, decimals: 0, noValue: '–', color: { mode: 'thresholds' }, thresholds },
      overrides: [],
    },
    options: { colorMode: 'value', graphMode: 'none', reduceOptions: { calcs: ['lastNotNull'] } },
  };
}

function graphPanel(panel: Panel): object {
  const custom = { lineWidth: 1, fillOpacity: 10, showPoints: 'never' };
  return {
    type: 'timeseries',
    ...panelOf(panel, { range: true }),
    fieldConfig: { defaults: { unit: panel.unit, min: 0, custom }, overrides: [] },
    options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi', sort: 'desc' } },
  };
}

function panelOf({ title, help, series }: Panel, kind: { readonly instant: true } | { readonly range: true }): object {
  const targets = series.map(([expr, legendFormat], i) => ({
    refId: String.fromCharCode('A'.charCodeAt(0) + i),
    datasource: DATA_SOURCE,
    expr,
    legendFormat,
    ...kind,
  }));
  return { title, description: help, datasource: DATA_SOURCE, targets };
}

function numbered(panels: readonly object[]): object[] {
  return panels.map((panel, i) => ({ id: i + 1, ...panel }));
}
