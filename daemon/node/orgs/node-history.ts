import type { PeerId } from '#protocols/ids.ts';
import { MAX_RECALLED_CREDENTIALS, type NodeHistory } from '#protocols/orgs/enrolment.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { readIssued } from '../../adapters/credentials/invites.ts';
import type { CredentialRecord } from '../../adapters/credentials/record.ts';

interface HistoryParts {
  /** `org.dir` */
  readonly dir: string;
  readonly tables: Tables;
  readonly record: Pick<CredentialRecord, 'since'>;
}

/** Returns what this node knows about another, from its logs and from the invites that were redeemed here. */
export async function loadNodeHistory(peer: PeerId, { dir, tables, record }: HistoryParts): Promise<NodeHistory> {
  const logs = await rangeRows(tables, 'credentials', { prefix: tableKey(peer, '') });
  const logged = logs.flatMap(([, { shown }]) => shown.map(({ credential: node, issuer }) => ({ node, issuer })));
  const issued = await readIssued(dir, peer);
  const credentials = [...(issued ? [issued] : []), ...logged.reverse()].slice(0, MAX_RECALLED_CREDENTIALS);
  return { since: record.since, isForgotten: isForgotten(peer, tables), credentials };
}
