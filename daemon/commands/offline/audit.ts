import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { verifyStored } from '#operator/verify/verify.ts';
import type { VerifyQuery, VerifyView } from '#protocols/api/audit.ts';
import { logKey, type PeerId } from '#protocols/ids.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { catchUpProjections } from '#roles/replica/log/rebuild.ts';
import { Projector } from '#roles/replica/tables/projector.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { resetAuthorisation } from '#roles/replica/tables/writers.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { createVerifier } from '../../adapters/mesh/ed25519.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import { loadPolicy, type PolicySource } from '../../adapters/orgs/load-policy.ts';
import { createLog } from '../../adapters/runtime/log.ts';
import type { Store } from '../../adapters/store/level.ts';
import { PROJECTIONS } from '../../node/agents.ts';
import { composeVerifyParts } from '../../node/api/verifying.ts';
import { withStore } from './check.ts';
import { type RestoreOptions, restoreBackup } from './restore.ts';

export interface AuditOptions {
  readonly query: VerifyQuery;
  /** The policy that determines whose signatures count. */
  readonly policy: PolicySource;
  /** `mesh.network` of the org. */
  readonly network: string;
}

/**
 * Verifies what a stopped node has stored. Tables that lag behind its logs after a crash are caught up first, as at
 * startup.
 * @throws MeshError `not-found`, `store-locked`, `policy-invalid`, and errors of opening the store
 */
export async function verifyDataDir(
  { dataDir, keyFile }: { readonly dataDir: string; readonly keyFile: string },
  options: AuditOptions,
): Promise<VerifyView> {
  return withStore(dataDir, async (store) => {
    const hasKey = await stat(keyFile).catch(() => undefined);
    if (hasKey && (await isBehind(store))) {
      // The next start decides again which records count.
      await store.disk.commit({ batches: [], ops: resetAuthorisation(store.tables) });
      await catchUp(store, (await loadIdentity(keyFile)).identity.peer);
    }
    return verifyStore(store, options);
  });
}

/**
 * Verifies a backup by restoring it, without its keys, into a temporary directory.
 * @throws MeshError `not-found`, `policy-invalid`, and errors of `restoreBackup`
 */
export async function verifyBackup(
  backup: Pick<RestoreOptions, 'file' | 'unlock' | 'signal'>,
  options: AuditOptions,
): Promise<VerifyView> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-audit-'));
  const dataDir = join(dir, 'data');
  try {
    const { peer } = await restoreBackup({ ...backup, dataDir, onProgress: () => undefined });
    return await withStore(dataDir, async (store) => {
      await catchUp(store, peer);
      return verifyStore(store, options);
    });
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

/** Whether the tables are missing records of a log, after a crash. */
async function isBehind({ disk, tables }: Store): Promise<boolean> {
  const floors = new Map((await disk.floors()).map((floor) => [logKey(floor), floor.length]));
  const heads = (await disk.heads()).filter((head) => head.length !== floors.get(logKey(head)));
  return heads.some(({ origin, epoch, length }) => {
    const seen = Object.values(getRow(tables, 'positions', tableKey(origin, epoch)) ?? {});
    return seen.length === 0 || seen.some((reached) => reached < length);
  });
}

async function catchUp({ disk, tables }: Store, self: PeerId): Promise<void> {
  const log = createLog({ level: 'warn' }, { redact: maskSecrets });
  const onFault = (fault: object) =>
    log.error(fault, 'projection failed on a record, so the tables may be incomplete; please report this bug');
  const projector = new Projector({ self, projections: PROJECTIONS, onFault });
  await catchUpProjections({ disk, tables, projector });
}

async function verifyStore(store: Store, { query, policy, network }: AuditOptions): Promise<VerifyView> {
  const loaded = await loadPolicy(policy);
  const orgs = [...(loaded?.policy ?? [])].map(([name, { keys, network: other }]) => ({
    name,
    keys,
    network: other,
  }));
  // A store holds the logs of one org.
  const [card] = await rangeRows(store.tables, 'cards', { limit: 1 });
  const org = card?.[1].card.org ?? policy.self;
  const parts = { store, identity: { verify: createVerifier() }, orgPolicy: { orgs: () => orgs } };
  return verifyStored({ ...query, now: Date.now() }, composeVerifyParts(parts, { org, network }));
}
