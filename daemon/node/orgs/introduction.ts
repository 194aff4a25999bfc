import { createHash } from 'node:crypto';
import { errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { HOUR_MS, timestamp } from '#protocols/time.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import type { Replica } from '#roles/replica/replica.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Membership } from '../../adapters/credentials/membership.ts';
import type { LifecycleStep } from '../lifecycle.ts';

interface IntroductionParts {
  readonly replica: Replica;
  readonly card: NodeCard;
  readonly runtime: Runtime;
  readonly identity: Identity;
  readonly membership: Membership;
}

const CODE_KEY_CONTEXT = Buffer.from('mindmesh/approval-codes/1\n');

/** Interval of the check that the log has the newest credential. A new one is recorded at once. */
const CHECK_INTERVAL_MS = 10_000;
/** A node that polls repeats its card, so that its list outlasts the retention and a lost cursor can be recovered (I5). */
const POLL_LIST_INTERVAL_MS = 6 * HOUR_MS;

/**
 * Records every boot, even if there is nothing else to write. Its epoch, which presences carry, then sorts after earlier
 * ones regardless of the clock, and a node that shuts down is remembered (W6). Also records each new credential,
 * because the node's records are authorised by the last one in its log (T2), and the return of a node that was
 * forgotten while it was only unreachable.
 */
export function createIntroductionStep({
  replica,
  card,
  runtime,
  identity,
  membership,
}: IntroductionParts): LifecycleStep {
  // No other node can produce this signature, and this one produces the same at each start.
  const codeKey = createHash('sha256').update(identity.sign(CODE_KEY_CONTEXT)).digest('hex');
  const introduce = () => replica.append({ type: 'card', at: timestamp(runtime), card, codeKey });
  let cancel = () => {};
  let isRunning = false;
  const check = () => {
    if (!isRunning) return;
    cancel();
    replica.refreshWriters();
    const recordedAt = getRow(replica.tables, 'cards', card.peer)?.at ?? 0;
    const isListDue = card.polls !== undefined && runtime.wall() - recordedAt > POLL_LIST_INTERVAL_MS;
    const recording =
      isListDue || replica.lacksCredential || isForgotten(card.peer, replica.tables) ? introduce() : Promise.resolve();
    recording.catch((error: unknown) =>
      runtime.log.warn(
        { problem: errorMessage(error), retryMs: CHECK_INTERVAL_MS },
        'cannot record the card of this node; will retry',
      ),
    );
    cancel = runtime.after(CHECK_INTERVAL_MS, check, 'poll');
  };
  return {
    name: 'card',
    start: async () => {
      await introduce();
      isRunning = true;
      membership.credentials.onChange(check);
      cancel = runtime.after(CHECK_INTERVAL_MS, check, 'poll');
    },
    stop: () => {
      isRunning = false;
      cancel();
    },
  };
}
