import { targetKey } from '#protocols/effects/effects.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, type PeerId } from '#protocols/ids.ts';
import { withReviewDefaults } from '#protocols/repositories/read-repository-settings.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import type { QueueRuntime } from '#roles/background/work-queue.ts';
import { rankWriters } from '#roles/background/writing-order.ts';
import { isEventPaused } from '#roles/policy/definitions/pause.ts';
import { isPullRequestChange, isPush } from '#roles/policy/forges/forges.ts';
import type { AppliedDefinitions } from '#roles/ports/applied-definitions.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { listChangedPaths } from '../gate/list-paths.ts';
import { changesSettings, fetchSettingsFile } from './repository-settings.ts';
import { buildSettingsCheck, findSettingsCommit, SETTINGS_CHECK, type SettingsCommit } from './settings-check.ts';

export interface SettingsChecksParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly service: EffectService;
  readonly forge: SealedForge;
  readonly reviewDefaults: ReviewDefaults;
  readonly redact: Redact;
  readonly sets?: Pick<AppliedDefinitions, 'current'>;
  readonly runtime: QueueRuntime;
}

const SLOT = buildSlotId('settings');
/** Long enough for the previous node in the order to write the check, or to be detected as unavailable. */
const TURN_MS = 20_000;
/** People look at the checks of what they have just pushed. */
const MAX_EVENT_AGE_MS = HOUR_MS;
/** Number of recent events that a node scans at startup. */
const CATCH_UP_EVENTS = 500;

/**
 * Writes a check on each commit that changes a repository's settings, which shows whether they are valid. One live node
 * writes it once per commit; another takes over if that node becomes unavailable.
 */
export class SettingsChecks {
  readonly #self: PeerId;
  readonly #parts: SettingsChecksParts;
  readonly #turns: StandbyRunner;

  constructor({ self }: { readonly self: PeerId }, parts: SettingsChecksParts) {
    this.#self = self;
    this.#parts = parts;
    this.#turns = new StandbyRunner(
      { self, turnMs: TURN_MS, failure: 'cannot check the settings of a repository' },
      parts,
    );
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'event') this.#check(decoded.record.event, decoded.record.at);
      }
    });
  }

  /** Catches up on events that arrived while this node was offline. */
  async start(): Promise<void> {
    const since = this.#parts.runtime.wall() - MAX_EVENT_AGE_MS;
    for (const [, line] of await rangeRows(this.#parts.tables, 'events', { limit: CATCH_UP_EVENTS })) {
      if (line.at < since) return;
      if (!isPush(line) && !isPullRequestChange(line)) continue;
      const { event } = await loadEventHistory(line.eventId, this.#parts);
      if (event !== undefined) this.#check(event, line.at);
    }
  }

  stop(): Promise<void> {
    return this.#turns.stop();
  }

  #check(event: MeshEvent, at: number): void {
    const { service, runtime } = this.#parts;
    const commit = findSettingsCommit(event);
    const isRecent = at >= runtime.wall() - MAX_EVENT_AGE_MS && event.hops + 1 <= MAX_HOPS;
    if (commit === undefined || !isRecent || !service.serves('check-run')) return;
    if (isEventPaused(this.#parts.sets?.current()?.definitions, event)) return;
    this.#turns.add({
      key: event.id,
      // A push and its pull request are about the same commit.
      group: commit.sha,
      order: this.#writers(event, commit),
      facts: { eventId: event.id },
      run: async ({ signal }) => {
        // The first node retries for as long as it is live.
        if (this.#writers(event, commit)[0] === this.#self) await this.#write(event, commit, signal);
        return undefined;
      },
    });
  }

  #writers({ subject }: MeshEvent, { sha }: SettingsCommit): readonly PeerId[] {
    return rankWriters(sha, { kind: 'check-run', subject }, this.#parts.roster.members());
  }

  async #write(event: MeshEvent, { sha, pull }: SettingsCommit, signal: AbortSignal): Promise<void> {
    const { service, forge, tables } = this.#parts;
    const { id: eventId, repository, hops } = event;
    const target = { repository, sha };
    const name = `${SETTINGS_CHECK} ${sha}`;
    const row = getRow(tables, 'effects', tableKey(eventId, SLOT, targetKey(target, name)));
    if (row?.done !== undefined) return;
    // The file comes first: a diff is expensive or refused, and nobody else may need it.
    // This read is not shared: so soon after a push, the forge may not know the commit, and report no file.
    const file = await fetchSettingsFile({ repository, forge, signal }, sha);
    if (file === undefined) return;
    if (pull !== undefined) {
      const { items } = await listChangedPaths({ repository, ...pull }, forge, signal);
      if (!changesSettings(file, items)) return;
    }
    const effect = { eventId, slot: SLOT, name, kind: 'check-run', target, isStanding: true } as const;
    const read = withReviewDefaults(file.read, this.#parts.reviewDefaults());
    const body = buildSettingsCheck({ ...file, read }, event, sha, this.#parts.redact);
    await service.perform({ ...effect, body, hops: hops + 1, isRepeat: true }, signal);
  }
}
