import type { Concern } from '../../../protocols/api/operator.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning } from './concern.ts';

const FREE_SPACE_FIX = 'Free space or enlarge the volume; the node then resumes automatically.';

export const DAMAGE_FIX =
  'Stop the node, run `mindmesh check --repair` there, and start it: it fetches what is missing from its peers. In Kubernetes, if peers have its events, delete the Pod and any PersistentVolumeClaim of it instead. Check the disk for hardware errors.';

export function checkStoreDamage({ damage }: ConcernFacts): Concern[] {
  if (damage === undefined) return [];
  return [error('store', `the store is damaged, so this node accepts no events or tasks: ${damage}`, DAMAGE_FIX)];
}

export function checkDiskSpace({ room }: ConcernFacts): Concern[] {
  const { stage, problem, freeBytes = 0, reserveBytes = 0 } = room;
  if (problem !== undefined) {
    const fix = 'Check the volume of the data directory. Until then, the node does not notice when the disk fills up.';
    return [error('disk', `the free disk space cannot be read: ${problem}`, fix)];
  }
  const freeSpace = `${toMib(freeBytes)} MiB of disk space are free`;
  switch (stage) {
    case 'calm':
      return [];
    case 'hold':
      return [warning('disk', `${freeSpace}: this node dispatches no new tasks`, FREE_SPACE_FIX)];
    case 'busy':
      return [warning('disk', `${freeSpace}: this node neither dispatches nor accepts new tasks`, FREE_SPACE_FIX)];
    case 'closed':
      return [
        error(
          'disk',
          `${freeSpace}, less than the reserve of ${toMib(reserveBytes)} MiB: webhooks get 503`,
          FREE_SPACE_FIX,
        ),
      ];
  }
}

export function checkBallast({ room: { ballast } }: ConcernFacts): Concern[] {
  if (ballast !== 'released') return [];
  const problem = 'there is no ballast file, because the disk is too full for it';
  return [
    warning(
      'disk',
      problem,
      'Free space. The file is then written automatically; it protects accepted work when the disk fills up.',
    ),
  ];
}

export function checkLogs({ unreadable, refused = 0, quarantined }: ConcernFacts): Concern[] {
  return [
    ...(unreadable === 0
      ? []
      : [
          warning(
            'log',
            `this build cannot read ${unreadable} records`,
            'Upgrade this node: newer nodes wrote them. The records are kept and replicated.',
          ),
        ]),
    ...(refused === 0
      ? []
      : [
          warning(
            'log',
            `${refused} records are ignored, because the credentials of their writers do not allow them`,
            'Find their writers with `mindmesh org nodes`. Give them credentials with the required roles, or revoke them.',
          ),
        ]),
    ...quarantined.map((log) =>
      error(
        'log',
        `two signed heads of ${log} disagree, so it is quarantined`,
        'Two nodes run with one key, or a copy was restored while the original ran. Stop one of them and give it its own key.',
      ),
    ),
  ];
}

export function checkReadiness({ awaited, draining, uptimeMs }: ConcernFacts): Concern[] {
  if (awaited === undefined || draining || uptimeMs < STARTUP_GRACE_MS) return [];
  const { logs, links } = awaited;
  const what =
    logs === 0 ? 'records of its peers' : `records of ${logs} ${logs === 1 ? 'log' : 'logs'} that its peers announced`;
  const fix =
    links === 0
      ? 'No peer is connected to replicate them from. Start one, or fix the connection.'
      : 'They are being replicated. If this persists, check the log of this node and the peers listed above.';
  return [warning('log', `this node is not ready: it is waiting for ${what}`, fix)];
}

function toMib(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}
