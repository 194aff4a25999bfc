import { openStore } from '../../daemon/store/level.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import type { EventHistoryParts } from '../../roles/replica/queries/event-histories.ts';
import { Replica } from '../../roles/replica/replica.ts';
import { PROJECTIONS } from '../../roles/replica/tables/projections.ts';
import { actionRecord } from '../../test/fakes/agent-records.ts';
import { cardOf } from '../../test/fakes/cards.ts';
import { fakeIdentity } from '../../test/fakes/fake-identity.ts';
import { countingMeter, manualRuntime } from '../../test/fakes/manual-runtime.ts';
import {
  deadRecord,
  distributionRecord,
  doneRecord,
  eventRecord,
  settledRecord,
  startedRecord,
} from '../../test/fakes/records.ts';

/** Events of one subject, dead events, and running events. All are among the oldest, where a scan finds them last. */
const FEW = 10;
export const SUBJECT = 'acme/app#0';
const AT_ONCE = 200;

/** Returns a store in LevelDB with so many events, each with one task and one action. */
export async function filledStore(dir: string, events: number): Promise<EventHistoryParts & AsyncDisposable> {
  const [runtime, card] = [manualRuntime(), cardOf('bench')];
  const store = await openStore({ dir }, { runtime });
  const parts = { runtime, identity: fakeIdentity(card.peer), projections: PROJECTIONS, meter: countingMeter() };
  const replica = new Replica(
    { card, waitingRows: 0 },
    { redact: (text: string) => text, ...parts, disk: store.disk, tables: store.tables },
  );
  await replica.start();
  for (let from = 0; from < events; from += AT_ONCE) {
    const numbers = Array.from({ length: Math.min(AT_ONCE, events - from) }, (_, i) => from + i);
    await Promise.all(
      numbers.flatMap((number) => recordsOf(number, card.peer)).map((record) => replica.append(record)),
    );
  }
  const close = async () => {
    await replica.stop();
    await store.close();
  };
  return { journal: replica, tables: replica.tables, [Symbol.asyncDispose]: close };
}

function recordsOf(number: number, peer: PeerId): MeshRecord[] {
  const subject = `acme/app#${Math.floor(number / FEW)}`;
  const begun = [
    eventRecord(number, {}, { subject }),
    distributionRecord(number, [peer], { subject }),
    startedRecord(number),
    actionRecord(number, { conversationId: subject }),
  ];
  if (number < FEW) return [...begun, deadRecord(number), settledRecord(number, { outcome: 'dead' })];
  return number < 2 * FEW ? begun : [...begun, doneRecord(number), settledRecord(number)];
}
