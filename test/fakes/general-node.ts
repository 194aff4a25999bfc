import type { Manifests } from '../../agents/context/prompts/manifests.ts';
import type { AgentParts } from '../../agents/context/task/agent-parts.ts';
import type { HandlerParts } from '../../agents/handlers.ts';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { NewRecord } from '../../protocols/records/record.ts';
import { decodeRecord, type MeshRecord } from '../../protocols/records/record.ts';
import { withVersion } from '../../protocols/records/version.ts';
import type { Note, Offer } from '../../protocols/work/dispatch.ts';
import { assembleEffects } from '../../roles/effects/assemble.ts';
import { type BorrowedGenerals, General } from '../../roles/general/general.ts';
import { AppliedGenerals, type AppliedGeneralsParts } from '../../roles/general/offers/applied-generals.ts';
import type { AgentHandler } from '../../roles/general/workflow/runner.ts';
import type { WriterRights } from '../../roles/policy/record-rights.ts';
import type { EffectAdapters } from '../../roles/ports/effects.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import type { Blobs } from '../../roles/ports/store/blobs.ts';
import type { Journal } from '../../roles/ports/store/journal.ts';
import type { Templates } from '../../roles/ports/templates.ts';
import { Replica } from '../../roles/replica/replica.ts';
import type { Redact } from '../../roles/text/secrets/redact.ts';
import { defaultParts, withHandlers } from './agent-parts.ts';
import { cardOf, peerNamed } from './cards.ts';
import type { OutsideWorld } from './effect-world.ts';
import { meshEvent } from './events.ts';
import { fakeIdentity } from './fake-identity.ts';
import { assertCounts, rightsOf } from './honest-replica.ts';
import { countingMeter, ManualClock, manualRuntime, settled } from './manual-runtime.ts';
import { MemoryDisk } from './memory-disk.ts';

export const SECURITY = 'security-general';
export const OWNER = peerNamed('boss');

/** When a process dies: just before or after the record with this number is on disk, counted from 1 in each boot. */
export interface Death {
  readonly when: 'before' | 'after';
  readonly record: number;
}

export interface BootOptions {
  readonly disk?: MemoryDisk;
  readonly model?: Model;
  /** Answers by rules without a model. */
  readonly offline?: AgentParts['offline'];
  /** Outside world that answers are posted to. */
  readonly world?: OutsideWorld;
  /** Forge that generals read. Default: none. */
  readonly forge?: Forge;
  readonly threads?: AgentParts['threads'];
  readonly nodeTools?: AgentParts['nodeTools'];
  readonly findEndpoint?: AgentParts['findEndpoint'];
  /** Tools of a developer. */
  readonly workshop?: Pick<HandlerParts, 'workspaces' | 'syntax'>;
  /** Storage for states that are too large for a record. */
  readonly blobs?: Blobs;
  readonly manifests?: Manifests;
  readonly customisations?: AgentParts['customisations'];
  /** Opts the node in to applied definitions. */
  readonly applied?: Pick<AppliedGeneralsParts, 'sets' | 'localNames' | 'isPermitted'>;
  readonly rereadsOn?: HandlerParts['rereadsOn'];
  readonly roster?: AgentParts['roster'];
  readonly sets?: AgentParts['sets'];
  /** Default: each template renders as its own name. */
  readonly templates?: Templates;
  /** Adapters that replace `world`. */
  readonly adapters?: EffectAdapters;
  readonly redact?: Redact;
  readonly approvers?: HandlerParts['approvers'];
  readonly isMergeWanted?: (repository: string) => boolean;
  readonly runTerms?: HandlerParts['runTerms'];
  readonly codeKey?: HandlerParts['codeKey'];
  readonly alerts?: HandlerParts['alerts'];
  readonly parseFileUrl?: HandlerParts['parseFileUrl'];
  readonly sources?: HandlerParts['sources'];
  readonly death?: Death;
  readonly card?: NodeCard;
  /** Of its credential. Default: what the card offers. */
  readonly rights?: WriterRights;
  readonly clock?: ManualClock;
  readonly drainMs?: number;
  /** Gets the notes at once, like an owner in the same process. */
  readonly onNote?: (note: Note) => void;
  readonly hasSpareQuota?: (repository: string) => boolean;
  readonly isReady?: () => boolean;
  /** Replaces the handlers of the generals. */
  readonly handler?: AgentHandler;
  /** Returns the generals of other orgs that this node offers. */
  readonly borrowed?: (parts: Pick<AgentParts, 'journal' | 'tables' | 'runtime'>) => BorrowedGenerals;
}

const ALL_GENERALS = { roles: ['general'], generals: ['*'] };

let boots = 0;

/** Starts one process with generals: the real role and the real log on an in-memory disk. */
export async function bootGeneral(options: BootOptions = {}) {
  const card = options.card ?? cardOf('node', { offers: [SECURITY, 'metrics-general'] });
  const disk = options.disk ?? new MemoryDisk();
  const runtime = manualRuntime({ seed: ++boots, clock: options.clock ?? new ManualClock() });
  const meter = countingMeter();
  const parts = {
    disk,
    tables: disk,
    identity: fakeIdentity(card.peer),
    runtime,
    projections: PROJECTIONS,
    meter,
    redact: (text: string) => text,
  };
  const replica = new Replica({ card, waitingRows: 0 }, parts);
  await replica.start();
  const notes: { readonly to: string; readonly note: Note }[] = [];
  const rights = options.rights ?? (options.borrowed || options.applied ? ALL_GENERALS : rightsOf(card));
  const journal = mortal(replica, options.death, (record) => assertCounts(withVersion(record), rights));
  const adapters = options.adapters ?? (options.world && { comment: options.world.adapter() });
  const effects = adapters && assembleEffects({ self: card.peer }, { adapters, journal, tables: disk, runtime, meter });
  const defaults = defaultParts(card);
  const onCardChange = () => general.offersChanged();
  const applied =
    options.applied && new AppliedGenerals(card, { ...options.applied, journal, tables: disk, runtime, onCardChange });
  const general: General = new General(
    { self: card, generals: card.generals, ...(options.drainMs !== undefined && { drainMs: options.drainMs }) },
    withHandlers({
      ...defaults,
      journal,
      tables: disk,
      model: options.model,
      offline: options.offline ?? defaults.offline,
      ...(options.isReady && { isReady: options.isReady }),
      hasSpareQuota: options.hasSpareQuota,
      handler: options.handler,
      applied,
      rereadsOn: options.rereadsOn,
      roster: options.roster,
      sets: options.sets,
      customisations: options.customisations ?? defaults.customisations,
      borrowed: options.borrowed?.({ journal, tables: disk, runtime }),
      effects: effects?.service,
      forge: options.forge,
      threads: options.threads,
      nodeTools: options.nodeTools,
      findEndpoint: options.findEndpoint,
      ...options.workshop,
      blobs: options.blobs,
      manifests: options.manifests ?? defaults.manifests,
      redact: options.redact ?? defaults.redact,
      approvers: options.approvers ?? defaults.approvers,
      isMergeWanted: options.isMergeWanted ?? defaults.isMergeWanted,
      codeKey: options.codeKey ?? defaults.codeKey,
      alerts: options.alerts ?? defaults.alerts,
      parseFileUrl: options.parseFileUrl,
      sources: options.sources,
      runTerms: options.runTerms ?? defaults.runTerms,
      templates: options.templates ?? { render: (name) => name },
      dispatcher: {
        offer: () => Promise.reject(new Error('a general offers nothing')),
        note: (to, note) => {
          if (!journal.isAlive()) return;
          notes.push({ to, note });
          options.onNote?.(note);
        },
      },
      runtime,
      meter,
    }),
  );
  await general.prepare();
  /** Cuts the power: returns the disk with everything that was synced. This process does nothing more. */
  const kill = () => {
    journal.die();
    return disk.crash();
  };
  return { card, disk, runtime, meter, replica, general, notes, kill, isAlive: journal.isAlive };
}

export type GeneralNode = Awaited<ReturnType<typeof bootGeneral>>;

/** Wraps the journal so that a dead process waits forever: it does nothing more, and nothing learns of it. */
function mortal(
  replica: Replica,
  death: Death | undefined,
  check: (record: NewRecord) => void,
): Journal & { die(): void; isAlive(): boolean } {
  let isAlive = true;
  let count = 0;
  const forever = () => {
    isAlive = false;
    return new Promise<never>(() => {});
  };
  return {
    get epoch() {
      return replica.epoch;
    },
    append: async (record) => {
      check(record);
      count += 1;
      if (!isAlive || (death?.when === 'before' && death.record === count)) return forever();
      const isLast = death?.when === 'after' && death.record === count;
      const position = await replica.append(record);
      return isLast || !isAlive ? forever() : position;
    },
    onCommit: (listener) => replica.onCommit(listener),
    read: (position) => replica.read(position),
    die: () => {
      isAlive = false;
    },
    isAlive: () => isAlive,
  };
}

export function offerOf(fields: Partial<Offer> = {}): Offer {
  const event = meshEvent(fields.event ?? {});
  return {
    type: 'offer',
    eventId: event.id,
    slot: buildSlotId(fields.general ?? SECURITY),
    general: SECURITY,
    subject: event.subject,
    number: 0,
    priority: 'normal',
    attempts: 0,
    deadline: 2_000_000_000_000,
    event,
    ...fields,
  };
}

/** Returns an offer of another event; events of one subject are numbered in order. */
export function numberedOffer(number: number, fields: Partial<Offer> = {}): Offer {
  const event = meshEvent({ id: `github:event-${number}`, subject: fields.subject ?? `acme/app#${number}` });
  return offerOf({ subject: event.subject, number, ...fields, event, eventId: event.id });
}

/** Returns all records on the disk except cards, each log in its order. */
export async function recordsOn(disk: MemoryDisk): Promise<Exclude<MeshRecord, { type: 'card' }>[]> {
  const records: Exclude<MeshRecord, { type: 'card' }>[] = [];
  for (const head of await disk.heads()) {
    for (let seq = 0; seq < head.length; seq++) {
      const bytes = await disk.record(head, seq);
      const decoded = bytes && decodeRecord(bytes);
      if (decoded?.ok && decoded.record.type !== 'card') records.push(decoded.record);
    }
  }
  return records;
}

/** Summarises the records of a task: `accepted started1 done1`. */
export async function storyOn(disk: MemoryDisk): Promise<string> {
  const records = await recordsOn(disk);
  return records.map((record) => `${record.type}${'attempt' in record ? record.attempt : ''}`).join(' ');
}

/** Lets promises run until the condition holds; fails if it never does. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let turn = 0; turn < 500; turn++) {
    if (await holds()) return;
    await settled();
  }
  throw new Error(`nothing moves any more, and still not: ${what}`);
}
