import { RunController } from '../../agents/runs/controller/controller.ts';
import { RunDriver, type RunDriverParts } from '../../agents/runs/controller/driver.ts';
import { RunLeadership } from '../../agents/runs/controller/run-leadership.ts';
import { buildNextRequest } from '../../agents/runs/queries/run-request.ts';
import { withVersion } from '../../protocols/records/version.ts';
import { findRecordProblem } from '../../roles/policy/record-rights.ts';
import type { JobSpec } from '../../roles/ports/runs/jobs.ts';
import type { Journal } from '../../roles/ports/store/journal.ts';
import { loadOpenRunRows } from '../../roles/replica/queries/open-runs.ts';
import type { Replica } from '../../roles/replica/replica.ts';
import { FakeJobs } from './fake-jobs.ts';
import { assertCounts } from './honest-replica.ts';
import { type ManualRuntime, seeded } from './manual-runtime.ts';
import { memberOf } from './members.ts';
import { keeperOf, MemoryBlobs } from './memory-blobs.ts';
import type { MemoryDisk } from './memory-disk.ts';
import { startedNode } from './replica-node.ts';

export interface RunNodeOptions {
  readonly jobs?: FakeJobs;
  readonly blobs?: MemoryBlobs;
  readonly disk?: MemoryDisk;
  readonly runtime?: ManualRuntime;
  /** Script of each job, as `FakeJobs` understands it. */
  readonly script?: string;
  /** Wraps the driver's access to the rest of the world. */
  readonly between?: (parts: RunDriverParts) => RunDriverParts;
  readonly prepare?: RunDriverParts['prepare'];
  readonly seed?: number;
  /** Roles of its credential. Default: only orchestrator. */
  readonly roles?: readonly string[];
  /** No general requests the next attempt of a run. */
  readonly isGeneralAway?: boolean;
}

/** Starts the only orchestrator of a cluster, with a real log: it admits runs and drives them. */
export async function runNode(options: RunNodeOptions = {}) {
  const { jobs = new FakeJobs(), blobs = new MemoryBlobs(), script = 'exit 0', between = (parts) => parts } = options;
  const node = await startedNode('me', {
    ...(options.disk && { disk: options.disk }),
    ...(options.runtime && { runtime: options.runtime }),
  });
  const { card: self, replica, disk: tables, runtime } = node;
  const rights = { roles: options.roles ?? self.roles, generals: ['*'] };
  const journal: Journal = {
    epoch: replica.epoch,
    read: (position) => replica.read(position),
    onCommit: (listener) => replica.onCommit(listener),
    append: (record) => {
      assertCounts(withVersion(record), rights);
      return replica.append(record);
    },
  };
  if (!options.isGeneralAway) await playGeneral(replica);
  const lead = { is: true, tell: () => {} };
  const leadership = {
    isLeader: () => lead.is,
    onChange: (listener: () => void) => {
      const before = lead.tell;
      lead.tell = () => {
        before();
        listener();
      };
    },
  };
  const roster = { members: () => [memberOf('me', { roles: ['orchestrator'] })], onChange: () => {} };
  const runLeadership = new RunLeadership({ self }, { leadership, tables, roster, runtime, isReady: () => true });
  const random = seeded(options.seed ?? 1);
  const prepared: Omit<JobSpec, 'name' | 'run' | 'attempt'> = {
    files: { 'container.sh': script },
    env: {},
    secrets: {},
    gitSecrets: [],
    envFromSecrets: [],
    deadlineMs: 7_200_000,
    trust: 'member',
  };
  const controller = new RunController({ self }, { leadership: runLeadership, journal, tables, runtime });
  const parts = between({
    leadership: runLeadership,
    journal,
    tables,
    runtime,
    jobs,
    mayAppend: (record) => findRecordProblem(record, rights) === undefined,
    blobs: keeperOf(blobs),
    redact: (text) => text.replaceAll('hunter2', '[hidden]'),
    prepare: options.prepare ?? (async (_, token) => ({ ...prepared, secrets: { TOKEN: token } })),
    secret: () => `${random()}`.replace('.', '').padEnd(20, '0'),
  });
  const driver = new RunDriver({ self, keepMs: KEEP_MS }, parts);
  controller.start();
  driver.start();
  return {
    ...node,
    jobs,
    blobs,
    controller,
    driver,
    runLeadership,
    /** Creates another driver with the same records that also considers itself the leader. */
    rival: () => new RunDriver({ self, keepMs: KEEP_MS }, parts),
    setLeader: (is: boolean) => {
      lead.is = is;
      lead.tell();
    },
  };
}

/** Writes what the general of an interrupted run does. */
async function playGeneral(journal: Replica): Promise<void> {
  const requestNext = async () => {
    for (const row of await loadOpenRunRows(journal.tables))
      if (row.interrupted) await journal.append(await buildNextRequest(row, row.interrupted.lost, { journal }));
  };
  journal.onCommit((entries) => {
    // A crashed disk accepts nothing more.
    if (entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'run-admitted'))
      requestNext().catch(() => {});
  });
  await requestNext();
}

export const KEEP_MS = 60_000;
