import type { GeneralView } from '#protocols/api/operator.ts';
import {
  countUsableReplicas,
  describeIdleReplicas,
  describeUnservedGenerals,
} from '#protocols/display/capability-text.ts';
import { formatGeneralSource, hasOwnGenerals } from '#protocols/display/set-text.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { appendEquipment, type EquipmentRow } from '../../views/capabilities.ts';

const SOURCE_COLUMN: Column<GeneralView> = { head: 'SOURCE', cell: formatGeneralSource };
const SERVICE_COLUMN: Column<GeneralView> = { head: 'SERVICE', cell: ({ service }) => service ?? '' };

const COLUMNS: readonly Column<GeneralView>[] = [
  { head: 'GENERAL', cell: ({ name }) => name },
  { head: 'CLUSTER', cell: ({ cluster }) => cluster },
  {
    head: 'STATUS',
    cell: ({ status }) => status,
    paint: ({ status }, paint) => ({ active: paint.green, busy: paint.yellow, inactive: paint.red })[status],
  },
  { head: 'LOAD', right: true, cell: ({ current_load, max_load }) => `${current_load}/${max_load}` },
  {
    head: 'NODES',
    right: true,
    cell: (general) => `${countUsableReplicas(general)}/${general.replicas.length}`,
    paint: (general, paint) =>
      countUsableReplicas(general) === general.replicas.length ? (text) => text : paint.yellow,
  },
  SERVICE_COLUMN,
  SOURCE_COLUMN,
  { head: 'SPECIALISATIONS', flexible: true, cell: ({ specialization }) => specialization.join(',') },
  { head: 'NEEDS', wide: true, cell: ({ needs = [] }) => needs.join(',') },
  { head: 'SERVED BY', wide: true, flexible: true, cell: ({ replicas }) => replicas.map(({ node }) => node).join(',') },
  { head: 'NAMESPACE', wide: true, cell: ({ namespace }) => namespace },
  { head: 'ENDPOINT', wide: true, cell: ({ endpoint }) => endpoint },
];

/** `-o name` prints `cluster/name`, which the HTTP routes take. */
export const generalsRendering: Rendering<readonly GeneralView[]> = {
  names: (generals) => generals.map(({ cluster, name }) => `${cluster}/${name}`),
  table: (generals, display) =>
    appendEquipment(
      renderTable(generals, chooseColumns(generals), display),
      listNodes(generals),
      [...describeUnservedGenerals(generals), ...describeIdleReplicas(generals)],
      display,
    ),
};

function chooseColumns(generals: readonly GeneralView[]): Column<GeneralView>[] {
  const unused = [
    !hasOwnGenerals(generals) && SOURCE_COLUMN,
    generals.every(({ service }) => service === undefined) && SERVICE_COLUMN,
  ];
  return COLUMNS.filter((each) => !unused.includes(each));
}

function listNodes(generals: readonly GeneralView[]): EquipmentRow[] {
  const replicas = new Map(generals.flatMap(({ replicas }) => replicas.map((each) => [each.peer, each] as const)));
  return [...replicas.values()].flatMap(({ node, capabilities }) =>
    capabilities ? [{ name: node, capabilities }] : [],
  );
}
