import { canRunOn } from '#protocols/definitions/can-run-on.ts';
import type { Definitions, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { listDefinedNames } from '#protocols/definitions/definitions.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { isAppliedGeneral, type NodeCard, type OfferedGeneral } from '#protocols/presence.ts';
import { isAmbiguousName } from '#protocols/reserved-names.ts';
import type { Offer, OfferReply } from '#protocols/work/dispatch.ts';
import { isEventPaused } from '../../policy/definitions/pause.ts';
import { isFromOtherOrg } from '../../policy/orgs/questions.ts';
import type { AppliedDefinitions, AppliedSet } from '../../ports/applied-definitions.ts';
import { buildOffer, getDefaultSettings, replaceOffers } from './card-offers.ts';
import { OpenTasks, type OpenTasksParts } from './open-tasks.ts';

export interface AppliedGeneralsParts extends Omit<OpenTasksParts, 'onChange'> {
  readonly sets: AppliedDefinitions;
  /** Generals with a file or a directory in `node.generalsDir`, which win over the set's. Default: none. */
  readonly localNames?: ReadonlySet<string>;
  /** Whether the node's credential lets it record the general's results (T2). Default: yes. */
  readonly isPermitted?: (general: string) => boolean;
  /** Called after the card has changed. Must call `General.offersChanged`. */
  readonly onCardChange: () => void;
}

/** Limited so that they fit into a presence. Further ones are offered when the tasks of these have ended. */
const MAX_RETIRED_GENERALS = 16;

type Task = Pick<Offer, 'general' | 'event' | 'definitions'>;

/** Offers the generals of the applied sets, and decides which set a task runs with (T12). */
export class AppliedGenerals {
  readonly #card: NodeCard;
  readonly #parts: AppliedGeneralsParts;
  readonly #tasks: OpenTasks;
  /** The offers that the node has without a set. */
  readonly #configured: readonly OfferedGeneral[];
  #offered: readonly OfferedGeneral[];
  #unsubscribe: (() => void) | undefined;

  constructor(card: NodeCard, parts: AppliedGeneralsParts) {
    this.#card = card;
    this.#parts = parts;
    this.#configured = [...card.generals];
    this.#offered = this.#configured;
    const onChange = (general: string) => {
      if (this.#findGeneral(parts.sets.current(), general) === undefined) this.refresh();
    };
    this.#tasks = new OpenTasks({ ...parts, onChange });
  }

  async start(): Promise<void> {
    await this.#tasks.start();
    this.#unsubscribe = this.#parts.sets.onChange(() => this.refresh());
    this.refresh();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
  }

  /** Updates the card. Call it when `isPermitted` may have changed. */
  refresh(): void {
    if (this.#unsubscribe === undefined) return;
    const { generals, shadowedGenerals, deniedGenerals } = this.#buildCard();
    const before = [this.#offered, this.#card.shadowedGenerals, this.#card.deniedGenerals];
    if (JSON.stringify([generals, shadowedGenerals, deniedGenerals]) === JSON.stringify(before)) return;
    replaceOffers(this.#card, this.#offered, generals);
    Object.assign(this.#card, { shadowedGenerals, deniedGenerals });
    this.#offered = generals;
    this.#parts.onCardChange();
  }

  /** Returns why the node cannot run the task with the right version; undefined if it can, or no set is involved. */
  decline(task: Task): OfferReply | undefined {
    const { general, event, definitions } = task;
    const offer = this.#offered.find(({ name }) => name === general);
    const needsSet = offer !== undefined && isAppliedGeneral(offer);
    if (isFromOtherOrg(event))
      return needsSet ? refuse(`${general} is an applied general, which is never lent`) : undefined;
    if (!this.#isApplicable(general)) return undefined;
    if (definitions !== undefined && this.#parts.sets.isAwaited(definitions.id))
      return defer(`this node has not received version ${definitions.version} of the applied definitions yet`);
    const set = this.chooseSet(task);
    if (set === undefined) return needsSet ? refuse(`${general} was removed from the applied definitions`) : undefined;
    const isUnannounced = offer === undefined && findGeneralKind(general) === undefined;
    return isUnannounced ? defer(`this node has not received the distribution for ${general} yet`) : undefined;
  }

  /**
   * Returns the set that the task names, or else the current one. After a partition, the task may come from another
   * distribution than the named set: it then runs with the set of its own. Work for a partner gets none.
   */
  chooseSet({ general, event, definitions }: Task): AppliedSet | undefined {
    if (isFromOtherOrg(event) || !this.#isApplicable(general)) return undefined;
    const { sets } = this.#parts;
    const named = definitions && sets.find(definitions.id);
    if (findGeneralKind(general) !== undefined) return named ?? sets.current();
    const earlier = this.#tasks.listSetIds(event.id, general).map((id) => sets.find(id));
    const candidates = [named, ...earlier, sets.current()];
    return candidates.find((set) => this.#findGeneral(set, general) !== undefined);
  }

  /** Asks the current set, whichever one the task runs with. */
  isPaused(event: Task['event']): boolean {
    return isEventPaused(this.#parts.sets.current()?.definitions, event);
  }

  /** Whether a set may define or extend the general on this node. */
  #isApplicable(general: string): boolean {
    return !isAmbiguousName(general) && this.#parts.localNames?.has(general) !== true;
  }

  #isPermitted(general: string): boolean {
    return this.#parts.isPermitted?.(general) ?? true;
  }

  /** Returns the set's definition of a general, if this node may run it. */
  #findGeneral(set: AppliedSet | undefined, name: string): GeneralDefinition | undefined {
    const found = set?.definitions.generals.find(({ manifest }) => manifest.name === name);
    return found && this.#belongsHere(found) && this.#isPermitted(name) ? found : undefined;
  }

  #belongsHere(general: GeneralDefinition): boolean {
    return this.#isApplicable(general.manifest.name) && canRunOn(general, this.#card);
  }

  /** Returns the generals that the current set has removed from this node, and that open events still need. */
  #listRetired(): GeneralDefinition[] {
    const { sets } = this.#parts;
    const retired = new Map<string, GeneralDefinition>();
    for (const [name, setId] of this.#tasks.list()) {
      if (retired.has(name) || this.#findGeneral(sets.current(), name) !== undefined) continue;
      const general = this.#findGeneral(sets.find(setId), name);
      if (general !== undefined) retired.set(name, general);
    }
    return [...retired.values()].slice(0, MAX_RETIRED_GENERALS);
  }

  #buildCard(): Pick<NodeCard, 'generals' | 'shadowedGenerals' | 'deniedGenerals'> {
    const { sets, localNames } = this.#parts;
    const { generals = [], extensions = [] }: Partial<Definitions> = sets.current()?.definitions ?? {};
    const offers = new Map(this.#configured.map((offer) => [offer.name, offer]));
    const add = ({ manifest }: GeneralDefinition, marks: Pick<OfferedGeneral, 'retired'> = {}) => {
      const settings =
        this.#configured.find(({ name }) => name === manifest.name) ?? getDefaultSettings(manifest, this.#card);
      offers.set(manifest.name, { ...buildOffer(settings, manifest), source: 'applied', ...marks });
    };
    const wanted = generals.filter((general) => this.#belongsHere(general));
    for (const general of wanted) if (this.#isPermitted(general.manifest.name)) add(general);
    for (const general of this.#listRetired()) add(general, { retired: true });
    for (const { general } of extensions) {
      const offer = offers.get(general);
      if (offer !== undefined && this.#isApplicable(general)) offers.set(general, { ...offer, source: 'applied' });
    }
    const names = listDefinedNames({ generals, extensions });
    return {
      generals: [...offers.values()],
      shadowedGenerals: unlessEmpty(names.filter((name) => localNames?.has(name))),
      deniedGenerals: unlessEmpty(
        wanted.map(({ manifest }) => manifest.name).filter((name) => !this.#isPermitted(name)),
      ),
    };
  }
}

function unlessEmpty(names: string[]): string[] | undefined {
  return names.length > 0 ? names : undefined;
}

function refuse(reason: string): OfferReply {
  return { type: 'refuse', reason, final: true };
}

function defer(reason: string): OfferReply {
  return { type: 'refuse', reason, final: false };
}
