import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { PeerView } from '#protocols/api/operator.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { loadRevocationSigner, revoke } from '../../../../adapters/credentials/org-folder.ts';
import { CredentialRecord, RECORD_FILE } from '../../../../adapters/credentials/record.ts';
import { getList, isOn } from '../../args.ts';
import { OperatorClient } from '../../client/client.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { resolveActor } from '../requests.ts';
import { loadOrgContext } from './location.ts';
import { revokedRendering } from './org-view.ts';
import { buildRevocationNotes } from './revocation-notes.ts';
import { type RevocationTarget, resolveTarget } from './revocation-targets.ts';
import { ruleOnSets } from './set-rulings.ts';

/** A node polls for new lists every 5 s. */
const APPLY_TIMEOUT_S = 30;
/** A node announces a new list at once; a lost presence is repeated after 5 s. */
const PROPAGATION_TIMEOUT_MS = 6_000;
const POLL_MS = 250;

/** Exits with 1 while a live node does not enforce the list. */
export const run: CommandHandler = async (args, terminal) => {
  const { dir, issuerFile, settings, now } = await loadOrgContext(args, terminal);
  const paths = { dir, issuerFile, recordFile: join(settings.node.dataDir, RECORD_FILE) };
  const signer = await loadRevocationSigner(paths);
  const { org } = signer;
  const nodes = await fetchOrgNodes(org, settings.node.socket);
  const alreadyRevoked = (await CredentialRecord.open(paths.recordFile)).revoked(org);
  const isRevoked = (id: string) => alreadyRevoked.peers.has(id) || alreadyRevoked.credentials.has(id);
  const mayBeUnknown = (id: string) => isOn(args, 'force') || isRevoked(id);
  const targets = getList(args, 'id').map((text) => resolveTarget(text, { nodes, mayBeUnknown }));
  const ids = targets.map(({ id }) => id);
  const added = targets.filter(({ id }) => !isRevoked(id));
  const sets = ruleOnSets(added, nodes ?? [], now);
  const { file, claims, isChanged } = await revoke(paths, ids, now, sets);
  const isApplied = nodes !== undefined && dir === settings.org.dir;
  if (isApplied) await waitUntilSaved(ids, { org, file, recordFile: paths.recordFile });
  const missing = isApplied ? await waitForPropagation(org, settings.node.socket) : [];
  const hasSecret = settings.mesh.secret !== undefined;
  const keys = 'keys' in signer ? signer.keys : [signer.key.key];
  const notes = buildRevocationNotes({ targets, isChanged, isApplied, nodes, hasSecret, missing, keys, sets });
  if (isApplied) notes.push(...(await forgetNodes(targets, resolveActor(args, terminal), settings.node.socket)));
  const { seq, peers, credentials, issuers } = claims;
  const view = { org, seq, file, peers, credentials, issuers, changed: isChanged, applied: isApplied, missing, notes };
  await print(view, revokedRendering, args, terminal);
  return missing.length === 0 ? EXIT.ok : EXIT.failed;
};

/** A revoked node never returns, so no task may wait for it (W13). Returns a note for each that cannot be forgotten. */
async function forgetNodes(
  targets: readonly RevocationTarget[],
  actor: { readonly by?: string },
  socket: string,
): Promise<string[]> {
  const notes: string[] = [];
  for (const { kind, node } of targets) {
    if (kind !== 'node' || node === undefined) continue;
    await new OperatorClient(socket).forgetNode({ node: node.peer, ...actor }).catch((error: unknown) => {
      const fix = `Run \`mindmesh peers forget ${node.peer}\` on an orchestrator.`;
      notes.push(`Tasks may still wait for ${node.name}: ${errorMessage(error)}. ${fix}`);
    });
  }
  return notes;
}

/** Returns the nodes that the configured node knows; undefined if it does not respond or belongs to another org. */
async function fetchOrgNodes(org: string, socket: string): Promise<readonly PeerView[] | undefined> {
  try {
    const nodes = (await new OperatorClient(socket).peers({ all: true })).filter(({ refused }) => !refused);
    return nodes.some((node) => node.org !== org) ? undefined : nodes;
  } catch (error) {
    if (hasCode(error, 'daemon-down') || hasCode(error, 'request-timeout')) return undefined;
    throw error;
  }
}

/** Waits until the running node has saved the revocations. @throws MeshError `revocation-unapplied` */
async function waitUntilSaved(
  ids: readonly string[],
  { org, file, recordFile }: { readonly org: string; readonly file: string; readonly recordFile: string },
): Promise<void> {
  for (let waitedMs = 0; waitedMs < APPLY_TIMEOUT_S * 1_000; waitedMs += POLL_MS) {
    const { peers, credentials, issuers } = (await CredentialRecord.open(recordFile)).revoked(org);
    if (new Set([...peers, ...credentials, ...issuers]).isSupersetOf(new Set(ids))) return;
    await delay(POLL_MS);
  }
  throw new MeshError('revocation-unapplied', { file, seconds: APPLY_TIMEOUT_S });
}

/** Waits until all live nodes announce the revocations, and returns the names of those that do not. */
async function waitForPropagation(org: string, socket: string): Promise<string[]> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const missing = (await fetchOrgNodes(org, socket))?.filter(({ missesRevocations }) => missesRevocations) ?? [];
    if (missing.length === 0 || waitedMs >= PROPAGATION_TIMEOUT_MS) return missing.map(({ name }) => name);
    await delay(POLL_MS);
  }
}
