import type { ForgottenNode, PeerView } from '#protocols/api/operator.ts';
import { formatBuild } from '#protocols/build.ts';
import { describeExclusions } from '#protocols/display/capability-text.ts';
import { formatShortDuration } from '../../output/humanize.ts';
import type { Paint } from '../../output/paint.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { appendEquipment, type EquipmentRow } from '../../views/capabilities.ts';

/** Clock drift beyond this is highlighted (docs/rules.md, time). */
const MAX_DRIFT_MS = 30_000;

const COLUMNS: readonly Column<PeerView>[] = [
  { head: 'NODE', cell: ({ name }) => name },
  { head: 'STATE', cell: formatState, paint: paintState },
  { head: 'ORG', wide: true, cell: ({ org }) => org },
  { head: 'CLUSTER', cell: ({ cluster }) => cluster },
  { head: 'REGION', optional: 1, cell: ({ region }) => region },
  { head: 'ROLES', cell: ({ roles }) => roles.join(',') },
  {
    head: 'LOAD',
    optional: 6,
    right: true,
    cell: ({ running, queued, capacity }) => (capacity === 0 ? '' : `${running + queued}/${capacity}`),
  },
  { head: 'CONNECTION', optional: 3, cell: formatConnection },
  {
    head: 'RTT',
    optional: 2,
    right: true,
    cell: ({ rttMs }) => (rttMs === undefined ? '' : rttMs < 1 ? '<1ms' : `${Math.round(rttMs)}ms`),
  },
  {
    head: 'LAST SEEN',
    optional: 5,
    right: true,
    cell: ({ self, heardAgoMs }) => (self ? '' : `${formatShortDuration(heardAgoMs)} ago`),
  },
  {
    head: 'CLOCK',
    right: true,
    wide: true,
    cell: ({ driftMs }) => `${driftMs < 0 ? '-' : '+'}${formatShortDuration(Math.abs(driftMs))}`,
    paint: ({ driftMs }, paint) => (Math.abs(driftMs) > MAX_DRIFT_MS ? paint.yellow : (text) => text),
  },
  { head: 'VERSION', optional: 4, cell: formatBuild },
  {
    head: 'ADDRESS',
    wide: true,
    cell: ({ address, problem }) => address?.replace(/\/p2p\/.*$/, '') ?? problem ?? '',
  },
  { head: 'PEER', wide: true, cell: ({ peer }) => peer },
  { head: 'GENERALS', wide: true, flexible: true, cell: ({ generals }) => generals.join(',') },
];

export const peersRendering: Rendering<readonly PeerView[]> = {
  names: (peers) => peers.map(({ name }) => name),
  table: (peers, display) =>
    appendEquipment(
      renderTable(peers, COLUMNS, display),
      peers.flatMap(toEquipmentRows),
      describeExclusions(peers.filter(({ live }) => live)),
      display,
    ),
};

/** Omits the nodes that do no work any more, and those with neither generals nor a credential. */
function toEquipmentRows({ name, state, roles, capabilities }: PeerView): EquipmentRow[] {
  if (capabilities === undefined || state === 'left' || state === 'banned') return [];
  const hasNoGenerals = !roles.includes('general');
  return hasNoGenerals && !capabilities.forgeAccess?.length ? [] : [{ name, capabilities, hasNoGenerals }];
}

function formatState({ self, live, refused, org, state = live ? 'online' : 'offline' }: PeerView): string {
  if (refused) return `rejected (org ${org})`;
  return self && state === 'online' ? 'this node' : state;
}

function paintState({ live, refused, state }: PeerView, paint: Paint): (text: string) => string {
  if (refused || state === 'banned' || !live) return paint.red;
  return state === undefined || state === 'online' ? paint.green : paint.yellow;
}

function formatConnection({ self, live, connected, way, relay }: PeerView): string {
  // Its messages arrive through other nodes.
  if (!connected) return live && !self ? 'no connection' : '';
  return [way, relay].filter((part) => part !== undefined).join(' ');
}

export const forgottenRendering: Rendering<readonly ForgottenNode[]> = {
  names: (nodes) => nodes.map(({ peer }) => peer),
  table: (nodes) => nodes.map(({ name, peer }) => `${sanitize(`Forgot ${name} (${peer}).`)}\n`).join(''),
};
