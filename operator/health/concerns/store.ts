import { plural } from '#lib/plural.ts';
import { CONCERN_IDS } from '#protocols/api/concern-ids.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { ERRORS } from '#protocols/errors.ts';
import { type DiskState, STALL_MS } from '#roles/replica/stall-watch.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning } from './concern.ts';

const FREE_SPACE_FIX = 'Free up disk space or enlarge the volume; the node then resumes automatically.';

export const DAMAGE_FIX =
  'Stop the node, run `mindmesh check --repair` on it, and start it: it fetches the missing records from its peers. In Kubernetes, if peers have its events, delete the Pod and its PersistentVolumeClaim instead. Check the disk for hardware errors.';

/** Any other problem of such a node would be a consequence, and finding it may need the disk. */
export function checkStall(state: DiskState, dataDir: string): Concern[] {
  if (state === 'working') return [];
  const stalled = `the disk of ${dataDir} has completed no write for over ${STALL_MS / 1_000} s, so this node accepts no events or tasks`;
  const recovering = `the disk of ${dataDir} had stalled; this node is catching up before it accepts tasks`;
  const concern =
    state === 'stalled'
      ? error('disk', stalled, ERRORS['disk-stalled'].fix)
      : warning('disk', recovering, 'If this persists, check the connections to its peers.');
  return [{ ...concern, id: CONCERN_IDS.diskStall, explains: ['oldest-open-event', 'stalled-reviews'] }];
}

export function checkStoreDamage({ damage }: Pick<ConcernFacts, 'damage'>): Concern[] {
  if (damage === undefined) return [];
  return [error('store', `the store is damaged, so this node accepts no events or tasks: ${damage}`, DAMAGE_FIX)];
}

export function checkDiskSpace({ room }: ConcernFacts): Concern[] {
  const { stage, problem, freeBytes = 0, reserveBytes = 0 } = room;
  if (problem !== undefined) {
    const fix = 'Check the volume of the data directory. Until this is fixed, the node cannot detect a full disk.';
    return [error('disk', `cannot read the free disk space: ${problem}`, fix)];
  }
  const freeSpace = `only ${toMib(freeBytes)} MiB of disk space are free`;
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
          `${freeSpace}, less than the reserve of ${toMib(reserveBytes)} MiB: webhooks get HTTP 503`,
          FREE_SPACE_FIX,
        ),
      ];
  }
}

export function checkBallast({ room: { ballast } }: ConcernFacts): Concern[] {
  if (ballast !== 'released') return [];
  const problem = 'the disk is too full for the ballast file (reserved emergency space)';
  return [
    warning(
      'disk',
      problem,
      'Free up disk space. The file is then created automatically; it protects accepted work when the disk fills up.',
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
            `this version cannot read ${plural(unreadable, 'record')} written by newer nodes`,
            'Upgrade this node. The records are kept and replicated.',
          ),
        ]),
    ...(refused === 0
      ? []
      : [
          warning(
            'log',
            `${refused} records are ignored, because the credentials of their writers do not allow them`,
            'Find the writers with `mindmesh org nodes`. Give them credentials with the required roles, or revoke them.',
          ),
        ]),
    ...quarantined.map((log) =>
      error(
        'log',
        `the log ${log} is quarantined: its node signed two conflicting versions of it`,
        'Two nodes use the same key, or a backup was restored while the original was running. Stop one of them and give it its own key.',
      ),
    ),
  ];
}

export function checkReadiness({ awaited, draining, uptimeMs }: ConcernFacts): Concern[] {
  if (awaited === undefined || draining || uptimeMs < STARTUP_GRACE_MS) return [];
  const { logs, links } = awaited;
  const what = logs === 0 ? 'records of its peers' : `records of ${plural(logs, 'log')} that its peers announced`;
  const fix =
    links === 0
      ? 'No peer is connected to replicate them from. Start a peer, or fix the connection.'
      : 'Replication is in progress. If this persists, check the log of this node and the peers listed above.';
  return [warning('log', `this node is not ready: it is waiting for ${what}`, fix)];
}

function toMib(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}
