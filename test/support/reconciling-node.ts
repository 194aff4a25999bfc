import assert from 'node:assert/strict';
import { RECONCILE_INTERVAL_MS, Reconciler } from '../../agents/review/reconcile/reconciler.ts';
import { DAY_MS } from '../../protocols/time.ts';
import type { Feed } from '../../roles/ports/forge/feed.ts';
import { cardOf } from '../fakes/cards.ts';
import { MemoryJournal } from '../fakes/journal.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';

/** Divides every delay of the reconciler's rounds. */
const STEP_MS = 15_000;

export interface ReconcilingNodeOptions {
  readonly repositories: readonly string[];
  /** When they were connected, by the forge's clock. */
  readonly since: number;
  openFeed(repository: string): Promise<Feed>;
}

/** Starts an aggregator that gets no event but those of its reconciler, on a manual clock. */
export function startReconcilingNode({ repositories, since, openFeed }: ReconcilingNodeOptions) {
  const [journal, runtime] = [new MemoryJournal(), manualRuntime()];
  const cursors = { load: async () => JSON.stringify({ startedAt: since, since, threads: {} }) };
  const failures: unknown[] = [];
  const log = { ...runtime.log, warn: (facts: object) => failures.push(facts) };
  const reconciler = new Reconciler(
    { self: { ...cardOf('gate', { roles: ['aggregator'] }), reconcilesSince: 0 }, horizonMs: 7 * DAY_MS },
    {
      journal,
      tables: journal.tables,
      runtime: { ...runtime, log },
      roster: { members: () => [] },
      polling: { cursors, repositories: () => repositories },
      openFeed,
      // No task runs here, so no pull request is skipped.
      forge: { pullRequest: () => assert.fail('read a pull request'), commits: () => assert.fail('read its commits') },
      loadSettings: () => assert.fail('read the settings'),
      note: journal.tables.note,
      isReady: () => true,
    },
  );
  reconciler.start();
  return {
    reconciler,
    events: () => journal.records.flatMap((record) => (record.type === 'event' ? [record.event] : [])),
    /** Returns what went wrong. */
    round: async () => {
      // The clock must not jump while a comparison waits for the forge, or its repositories become due at different times.
      for (let ms = 0; ms < RECONCILE_INTERVAL_MS; ms += STEP_MS) {
        await runtime.advance(STEP_MS);
        await reconciler.drained();
      }
      return failures.splice(0);
    },
  };
}
