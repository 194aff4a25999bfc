import type { CampaignSkip } from '#protocols/display/campaign-rules.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { compareText, EventIdSchema } from '#protocols/ids.ts';
import { MINUTE_MS, timestamp } from '#protocols/time.ts';
import type { Campaign } from '#protocols/work/campaign.ts';
import { buildRepositoryEventId } from '#protocols/work/campaign.ts';
import { buildCronSubject } from '#protocols/work/cron.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import { listOrchestrators } from '#roles/orchestrator/ownership.ts';
import { appendSettledEvent } from '#roles/orchestrator/schedules/campaign-event.ts';
import { buildRepositoryEvent } from '#roles/orchestrator/schedules/repository-event.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR } from '#roles/ports/store/tables.ts';
import { selectsRepository } from '#roles/replica/queries/connected-repositories.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { withKnownName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Repositories of one campaign that are in progress at once. */
export const CAMPAIGN_WINDOW = 4;
/** After this long, a repository no longer holds its place in the window. */
export const STUCK_REPOSITORY_MS = 10 * MINUTE_MS;
const CHECK_INTERVAL_MS = 30_000;

interface ActiveCampaign {
  readonly start: MeshEvent;
  readonly campaign: Campaign;
  /** Wall clock. */
  readonly at: number;
  /** Repository → its event, until that is settled. */
  readonly pending: Map<string, EventId>;
}

/**
 * Writes the events of a campaign's repositories, a few at a time. Their ids are derived, so any orchestrator can
 * continue, and two that write at once write the same event (I2).
 */
export class CampaignStarter extends Follower {
  readonly #parts: FollowerParts;
  readonly #active = new Map<EventId, ActiveCampaign>();
  /** Monotonic. Undefined while another node leads. */
  #leadsSince: number | undefined;

  constructor(parts: FollowerParts) {
    super('cannot start the next repositories of a campaign', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    const { tables } = this.#parts;
    for (const [key] of await tables.range('subject_events', { prefix: buildCronSubject('') })) {
      const id = EventIdSchema.parse(key.split(KEY_SEPARATOR).at(-1));
      // The events of other schedules are questions.
      if (getRow(tables, 'ids', id)?.kind === 'other') this.#follow(id);
    }
    this.onRosterChange();
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'event' && record.event.data.campaign !== undefined) this.#follow(record.event.id);
    if (record.type === 'settled' && record.eventId.startsWith('campaign:')) this.#wake();
  }

  /** One orchestrator leads all campaigns. */
  override onRosterChange(): void {
    const { roster, runtime, options } = this.#parts;
    const able = roster.members().filter(({ presence }) => presence.ready);
    const isLeader = rendezvousOwner('campaigns', listOrchestrators(options.self.org, able)) === options.self.peer;
    if (isLeader === (this.#leadsSince !== undefined)) return;
    this.#leadsSince = isLeader ? runtime.monotonic() : undefined;
    this.#wake();
  }

  #follow(id: EventId): void {
    this.schedule(id, async () => {
      const { event: start, receivedAt: at = 0 } = await loadEventHistory(id, this.#parts);
      const campaign = start?.data.campaign;
      if (start === undefined || campaign === undefined) return;
      const pending = new Map(campaign.repositories.map((name) => [name, buildRepositoryEventId(id, name)]));
      this.#active.set(id, { start, campaign, at, pending });
      this.#wake();
    });
  }

  #wake(): void {
    if (this.#active.size > 0) this.schedule('advance', () => this.#advanceAll());
  }

  /** Returns the milliseconds until the next check. */
  async #advanceAll(): Promise<number | undefined> {
    const { runtime, graceMs } = this.#parts;
    this.#forgetEnded();
    if (this.#active.size === 0 || this.#leadsSince === undefined) return undefined;
    const waitMs = this.#leadsSince + graceMs - runtime.monotonic();
    if (waitMs > 0) return waitMs;
    const all = [...this.#active.values()].sort((a, b) => a.at - b.at || compareText(a.start.id, b.start.id));
    for (const [i, active] of all.entries()) await this.#advance(active, all.slice(0, i));
    return CHECK_INTERVAL_MS;
  }

  #forgetEnded(): void {
    const { tables } = this.#parts;
    for (const [id, { pending, at }] of this.#active) {
      for (const [name, event] of pending)
        if (getRow(tables, 'settled', event) && getRow(tables, 'ids', event)) pending.delete(name);
      // After the retention, a repository that is done would look queued.
      if (pending.size === 0 || this.#isPastRetention(at, 1)) this.#active.delete(id);
    }
  }

  async #advance(active: ActiveCampaign, earlier: readonly ActiveCampaign[]): Promise<void> {
    const { journal, tables, runtime } = this.#parts;
    const { start, campaign, pending } = active;
    const isRunning = (id: EventId) => (getRow(tables, 'ids', id)?.at ?? 0) > runtime.wall() - STUCK_REPOSITORY_MS;
    let free = CAMPAIGN_WINDOW - [...pending.values()].filter(isRunning).length;
    for (const [name, id] of pending) {
      if (!this.isRunning || getRow(tables, 'ids', id) !== undefined) continue;
      const skip = this.#findSkip(name, active, earlier);
      if (skip === undefined && free-- <= 0) continue;
      const event = withKnownName(buildRepositoryEvent(start, campaign, name), tables);
      if (skip === undefined) await journal.append({ type: 'event', at: timestamp(runtime), event });
      else await appendSettledEvent(event, skip, this.#parts);
    }
  }

  /** The earlier campaign continues. If the later one replaced it, the end of a long list might never be reached. */
  #findSkip(name: string, active: ActiveCampaign, earlier: readonly ActiveCampaign[]): CampaignSkip | undefined {
    if (this.#isWithdrawn(name, active)) return 'campaign-withdrawn';
    if (this.#isPastRetention(active.at, 0.5)) return 'campaign-expired';
    const overlaps = earlier.some(
      (each) => each.campaign.general === active.campaign.general && each.pending.has(name),
    );
    return overlaps ? 'campaign-overlap' : undefined;
  }

  /** This node may not have the file that started the campaign, or not yet. */
  #isWithdrawn(name: string, { campaign: { general }, at }: ActiveCampaign): boolean {
    const { routes, roster, tables } = this.#parts;
    const { generals, applied } = routes.current();
    const defined = generals.get(general);
    if (defined !== undefined)
      return (applied?.stamp.at ?? 0) > at && !selectsRepository(defined.repositories ?? [], name, tables);
    const offers = roster.members().flatMap(({ presence }) => presence.card.generals);
    return !offers.some((offer) => offer.name === general && !offer.retired);
  }

  #isPastRetention(at: number, share: number): boolean {
    const { runtime, options } = this.#parts;
    return options.retentionMs !== undefined && runtime.wall() - at >= options.retentionMs * share;
  }
}
