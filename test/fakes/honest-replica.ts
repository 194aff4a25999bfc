import type { NodeCard } from '../../protocols/presence.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { findRecordProblem, type WriterRights } from '../../roles/policy/record-rights.ts';
import { Replica, type ReplicaOptions, type ReplicaParts } from '../../roles/replica/replica.ts';
import { AUTHORISATION_ROW_KEY } from '../../roles/replica/tables/writers.ts';
import { FakeWriterCredentials, fakeCredential } from './writer-credentials.ts';

const RENEWAL_MS = 12 * HOUR_MS;

/** Returns the narrowest rights that cover a card. */
export function rightsOf({ roles, generals }: NodeCard): WriterRights {
  return { roles, generals: generals.map(({ name }) => name) };
}

/** Fails the running test, even if the code under test catches all errors. */
function failTest(problem: string): void {
  process.nextTick(() => {
    throw new Error(`a record of an honest node does not count: ${problem}`);
  });
}

/** For a role whose log also holds what the test writes in the name of other nodes. */
export function assertCounts(record: MeshRecord, rights: WriterRights): void {
  const problem = findRecordProblem(record, rights);
  if (problem !== undefined) failTest(problem);
}

interface HonestOptions extends ReplicaOptions {
  readonly rights?: WriterRights;
  /** The clock by which its credential is renewed. Default: monotonic. */
  readonly renewalClock?: 'monotonic' | 'wall';
}

/**
 * The replica of a node whose org has always required credentials. Its own allows no more than its card offers. The
 * test fails if a record that it writes or receives does not count.
 */
export class HonestReplica extends Replica {
  constructor(options: HonestOptions, parts: Omit<ReplicaParts, 'credentials'>) {
    const { card, rights = rightsOf(card), keepMs = Number.POSITIVE_INFINITY } = options;
    const { runtime, tables } = parts;
    // A floor can only lie at a credential, so a shortened retention needs renewals that are as much closer.
    const credentials = renewing(card, rights, () =>
      Math.floor(runtime[options.renewalClock ?? 'monotonic']() / Math.min(RENEWAL_MS, keepMs / 14)),
    );
    const log = Object.assign(Object.create(runtime.log), {
      warn: (facts: { code?: string; problem?: string }, phrase: string) =>
        facts.code === 'record-refused' ? failTest(`${card.name}: ${facts.problem}`) : runtime.log.warn(facts, phrase),
    });
    super(options, {
      ...parts,
      credentials,
      runtime: Object.assign(Object.create(runtime), { log }),
      tables: withRequirement(tables, credentials.keys),
    });
    this.onCommit((entries) => {
      for (const { decoded } of entries) if (!decoded.ok && decoded.isRefused) failTest(decoded.problem);
    });
  }
}

function renewing({ peer }: NodeCard, rights: WriterRights, periodNow: () => number): FakeWriterCredentials {
  let [period, own] = [periodNow(), fakeCredential(peer, rights)];
  return Object.assign(new FakeWriterCredentials(), {
    own: () => {
      if (period !== periodNow()) [period, own] = [periodNow(), { ...own }];
      return own;
    },
  });
}

/** Adds the row in which a node remembers the requirement from an earlier start. */
function withRequirement(tables: ReplicaParts['tables'], keys: string): ReplicaParts['tables'] {
  const row = JSON.stringify({ keys, required: {}, revoked: {} });
  const get: typeof tables.get = (table, key) =>
    table === 'versions' && key === AUTHORISATION_ROW_KEY ? row : tables.get(table, key);
  return new Proxy(tables, { get: (target, name) => (name === 'get' ? get : Reflect.get(target, name)?.bind(target)) });
}
