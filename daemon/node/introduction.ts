import { createHash } from 'node:crypto';
import { messageOf } from '../../protocols/errors.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { timestamp } from '../../protocols/time.ts';
import type { Identity, Runtime } from '../../roles/ports/runtime.ts';
import type { Replica } from '../../roles/replica/replica.ts';
import type { Membership } from '../credentials/membership.ts';
import type { Step } from './lifecycle.ts';

interface Parts {
  readonly replica: Replica;
  readonly card: NodeCard;
  readonly runtime: Runtime;
  readonly identity: Identity;
  readonly membership: Membership;
}

const CODE_KEY = Buffer.from('mindmesh/approval-codes/1\n');

/** Time between two checks that the log has the newest credential. A new one is recorded at once. */
const CHECK_MS = 10_000;

/**
 * Records every boot, even one with nothing else to write. Its epoch, which presences carry, then sorts after earlier
 * ones whatever the clock does, and a node that leaves is remembered (W6). Records each new credential too, because what
 * the node writes counts by the last one in its log (T2).
 */
export function introduction({ replica, card, runtime, identity, membership }: Parts): Step {
  // No other node can produce this signature, and this one produces the same at each start.
  const codeKey = createHash('sha256').update(identity.sign(CODE_KEY)).digest('hex');
  const introduce = () => replica.append({ v: WIRE_VERSION, type: 'card', at: timestamp(runtime), card, codeKey });
  let cancel = () => {};
  let isRunning = false;
  const check = () => {
    if (!isRunning) return;
    cancel();
    replica.refreshWriters();
    const shown = replica.lacksCredential ? introduce() : Promise.resolve();
    shown.catch((error: unknown) => runtime.log.warn({ problem: messageOf(error) }, 'cannot record the credential'));
    cancel = runtime.after(CHECK_MS, check, 'poll');
  };
  return {
    name: 'card',
    start: async () => {
      await introduce();
      isRunning = true;
      membership.credentials.onChange(check);
      cancel = runtime.after(CHECK_MS, check, 'poll');
    },
    stop: () => {
      isRunning = false;
      cancel();
    },
  };
}
