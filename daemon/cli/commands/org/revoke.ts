import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { PeerView } from '../../../../protocols/api/operator.ts';
import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import { revoke, revokingKey } from '../../../credentials/org-folder.ts';
import { CredentialRecord, RECORD_FILE } from '../../../credentials/record.ts';
import { isOn, listOf } from '../../args.ts';
import { OperatorClient } from '../../client/client.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { revokedRendering } from '../../views/org.ts';
import { orgPlaceOf } from './location.ts';
import { revocationNotes } from './revocation-notes.ts';
import { targetOf } from './revocation-targets.ts';

/** A node looks for new lists every 5 s. */
const APPLIED_WITHIN_S = 30;
/** A node announces a new list at once; a lost presence is repeated after 5 s. */
const SPREAD_WITHIN_MS = 6_000;
const POLL_MS = 250;

export const run: Verb = async (args, terminal) => {
  const { dir, issuerFile, settings, now } = await orgPlaceOf(args, terminal);
  const place = { dir, issuerFile, recordFile: join(settings.node.dataDir, RECORD_FILE) };
  const signer = await revokingKey(place);
  const { org } = signer;
  const nodes = await nodesOf(org, settings.node.socket);
  const kept = (await CredentialRecord.open(place.recordFile)).revoked(org);
  const mayBeUnknown = (id: string) => isOn(args, 'force') || kept.peers.has(id) || kept.credentials.has(id);
  const targets = listOf(args, 'id').map((text) => targetOf(text, { nodes, mayBeUnknown }));
  const ids = targets.map(({ id }) => id);
  const { file, claims, isChanged } = await revoke(place, ids, now);
  const isApplied = nodes !== undefined && dir === settings.org.dir;
  if (isApplied) await untilKept(ids, { org, file, recordFile: place.recordFile });
  const missing = isApplied ? await untilSpread(org, settings.node.socket) : [];
  const hasSecret = settings.mesh.secret !== undefined;
  const keys = 'keys' in signer ? signer.keys : [signer.key.key];
  const notes = revocationNotes({ targets, isChanged, isApplied, nodes, hasSecret, missing, keys });
  const { seq, peers, credentials, issuers } = claims;
  const view = { org, seq, file, peers, credentials, issuers, changed: isChanged, applied: isApplied, missing, notes };
  await print(view, revokedRendering, args, terminal);
  return EXIT.ok;
};

/** Returns the nodes that the configured one knows; undefined if it does not answer, or is of another org. */
async function nodesOf(org: string, socket: string): Promise<readonly PeerView[] | undefined> {
  try {
    const nodes = (await new OperatorClient(socket).peers({ all: true })).filter(({ refused }) => !refused);
    return nodes.some((node) => node.org !== org) ? undefined : nodes;
  } catch (error) {
    if (hasCode(error, 'daemon-down') || hasCode(error, 'request-timeout')) return undefined;
    throw error;
  }
}

/** Waits until the running node has saved the revocations. @throws MeshError `revocation-unapplied` */
async function untilKept(
  ids: readonly string[],
  { org, file, recordFile }: { readonly org: string; readonly file: string; readonly recordFile: string },
): Promise<void> {
  for (let waitedMs = 0; waitedMs < APPLIED_WITHIN_S * 1_000; waitedMs += POLL_MS) {
    const { peers, credentials, issuers } = (await CredentialRecord.open(recordFile)).revoked(org);
    if (new Set([...peers, ...credentials, ...issuers]).isSupersetOf(new Set(ids))) return;
    await delay(POLL_MS);
  }
  throw new MeshError('revocation-unapplied', { file, seconds: APPLIED_WITHIN_S });
}

/** Waits until all live nodes announce the revocations, and returns the names of those that do not. */
async function untilSpread(org: string, socket: string): Promise<string[]> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const missing = (await nodesOf(org, socket))?.filter(({ missesRevocations }) => missesRevocations) ?? [];
    if (missing.length === 0 || waitedMs >= SPREAD_WITHIN_MS) return missing.map(({ name }) => name);
    await delay(POLL_MS);
  }
}
