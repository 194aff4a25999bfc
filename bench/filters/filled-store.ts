import { openStore } from '../../daemon/adapters/store/level.ts';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { Replica } from '../../roles/replica/replica.ts';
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
import { reviewRecords } from '../../test/fakes/review-records.ts';
import { openSummaries } from '../../test/support/summaries.ts';

/** Events of one subject, dead events, running events, and those of `RARE`. All are among the oldest, where a scan finds them last. */
const FEW = 10;
export const SUBJECT = 'acme/app#0';
export const RARE = { repository: 'acme/other', kind: 'pr_labeled' } as const;
const AT_ONCE = 200;
/** Reviews of one pull request in `appendEvents`. */
const PUSHES = 3;
const card = cardOf('bench');

export type BenchStore = ReturnType<typeof openSummaries> & AsyncDisposable;

/** Opens a store in LevelDB, as a node does when it starts. */
export async function openBenchStore(dir: string): Promise<BenchStore> {
  const runtime = manualRuntime();
  const store = await openStore({ dir }, { runtime });
  const parts = { runtime, identity: fakeIdentity(card.peer), projections: PROJECTIONS, meter: countingMeter() };
  const replica = new Replica(
    { card, waitingRows: 0 },
    { redact: (text: string) => text, ...parts, disk: store.disk, tables: store.tables },
  );
  await replica.start();
  const close = async () => {
    await replica.stop();
    await store.close();
  };
  return { ...openSummaries(replica), [Symbol.asyncDispose]: close };
}

/** Appends so many events. Each review fixes a finding of the previous push; other events have one task and one action. */
export async function appendEvents({ journal }: BenchStore, events: number, isReview = (_number: number) => false) {
  const reviews: number[] = [];
  const recordsOfReview = (number: number) => {
    const subject = `acme/app#${events + Math.floor(reviews.length / PUSHES)}`;
    const fixes = reviews.length % PUSHES === 0 ? undefined : reviews.at(-1);
    reviews.push(number);
    return reviewRecords(number, { subject, peer: card.peer, fixes });
  };
  for (let from = 0; from < events; from += AT_ONCE) {
    const numbers = Array.from({ length: Math.min(AT_ONCE, events - from) }, (_, i) => from + i);
    const records = numbers.flatMap((number) =>
      isReview(number) ? recordsOfReview(number) : recordsOf(number, card.peer),
    );
    await Promise.all(records.map((record) => journal.append(record)));
  }
}

function recordsOf(number: number, peer: PeerId): MeshRecord[] {
  const subject = `acme/app#${Math.floor(number / FEW)}`;
  const begun = [
    eventRecord(number, {}, { subject, ...(number >= 2 * FEW && number < 3 * FEW && RARE) }),
    distributionRecord(number, [peer], { subject }),
    startedRecord(number),
    actionRecord(number, { conversationId: subject }),
  ];
  if (number < FEW) return [...begun, deadRecord(number), settledRecord(number, { outcome: 'dead' })];
  return number < 2 * FEW ? begun : [...begun, doneRecord(number), settledRecord(number)];
}
