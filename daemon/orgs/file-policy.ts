import type { Concern } from '../../protocols/api/operator.ts';
import type { BorderOffer } from '../../protocols/border.ts';
import { asMeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { acceptOffer, isAcceptedFrom, isSharedWith, shareEvent } from '../../roles/policy/orgs/decide.ts';
import { NO_POLICY, type Policy } from '../../roles/policy/orgs/form.ts';
import type { AcceptDecision, KnownOrg, OrgPolicy, OrgQuota, ShareDecision } from '../../roles/ports/org-policy.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { Redact } from '../../roles/text/secrets/redact.ts';
import { cachedByStamp } from '../config/file-stamp.ts';
import { FILES, type Files } from '../config/files.ts';
import { type PolicyPlace, parsePolicy, readPolicyFile } from './load-policy.ts';

/**
 * Time between two looks at the file. Watching it instead would miss changes on network disks, and in Kubernetes, which
 * replaces the folder.
 */
const LOOK_MS = 5_000;
const UNREADABLE = Symbol('unreadable');

interface Parts {
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly redact: Redact;
  /** Default: the real file system. */
  readonly files?: Pick<Files, 'read' | 'stamp'>;
}

/** The policy in `orgs.yaml`. Follows changes of the file; an invalid one is reported, and the old policy stays. */
export class FilePolicy implements OrgPolicy {
  readonly #place: PolicyPlace;
  readonly #parts: Parts;
  readonly #listeners: (() => void)[] = [];
  #policy: Policy = NO_POLICY;
  /** Text at the last look; undefined if there was no file. */
  #found: string | undefined;
  /** Text that was last parsed, valid or not. */
  #considered: string | undefined | typeof UNREADABLE;
  #problem: string | undefined;
  #concerns: readonly Concern[] = [];
  #stopLooking: (() => void) | undefined;

  private constructor(place: PolicyPlace, parts: Parts) {
    this.#place = place;
    this.#parts = parts;
  }

  /** @throws MeshError `policy-invalid` */
  static async open(place: PolicyPlace, parts: Parts): Promise<FilePolicy> {
    const opened = new FilePolicy(place, parts);
    const text = await readPolicyFile(place.file, parts.files);
    opened.#use(text);
    opened.#found = text;
    opened.#considered = text;
    return opened;
  }

  /** Why the file as it is now is not used; undefined if it is. */
  get problem(): string | undefined {
    return this.#problem;
  }

  get rules(): Policy {
    return this.#policy;
  }

  /** Warnings about the policy in use. */
  get concerns(): readonly Concern[] {
    return this.#concerns;
  }

  start(): void {
    const look = async () => {
      await this.#look();
      if (this.#stopLooking !== undefined) this.start();
    };
    this.#stopLooking = this.#parts.runtime.after(LOOK_MS, () => void look(), 'poll');
  }

  stop(): void {
    this.#stopLooking?.();
    this.#stopLooking = undefined;
  }

  orgs(): readonly KnownOrg[] {
    return [...this.#policy].map(([name, { keys, network, addresses, keepDays, accept }]) => ({
      name,
      keys,
      addresses,
      keepDays,
      ...(accept.length === 0 && { acceptsNothing: true as const }),
      ...(network !== undefined && { network }),
    }));
  }

  share(org: string, general: string, event: MeshEvent): ShareDecision {
    return shareEvent(this.#policy, { org, general, event }, this.#parts.redact);
  }

  accept(org: string, offer: Pick<BorderOffer, 'general' | 'event'>): AcceptDecision {
    return acceptOffer(this.#policy, org, offer);
  }

  isShared(org: string, general: string): boolean {
    return isSharedWith(this.#policy, org, general);
  }

  isAccepted(org: string, general: string): boolean {
    return isAcceptedFrom(this.#policy, org, general);
  }

  /** An unknown org may use nothing. */
  quotaOf(org: string): OrgQuota {
    return this.#policy.get(org)?.quota ?? { offers: 0, bytes: 0, tokens: 0, usd: 0 };
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  readonly #read = cachedByStamp(
    () => (this.#parts.files ?? FILES).stamp?.(this.#place.file),
    () => readPolicyFile(this.#place.file, this.#parts.files),
  );

  async #look(): Promise<void> {
    try {
      this.#consider(await this.#read());
    } catch (error) {
      this.#considered = UNREADABLE;
      this.#refuse(error);
    }
  }

  /**
   * Uses a changed text once two looks have found it. A file that is just being written may be valid and lack the end
   * of a rule, and editors delete a file before they write it again.
   */
  #consider(text: string | undefined): void {
    const isSettled = text === this.#found;
    this.#found = text;
    if (!isSettled || text === this.#considered) return;
    this.#considered = text;
    try {
      this.#use(text);
    } catch (error) {
      this.#refuse(error);
      return;
    }
    const orgs = [...this.#policy.keys()];
    this.#parts.runtime.log.info({ file: this.#place.file, orgs }, 'the changed policy for other orgs applies');
    for (const listener of this.#listeners) listener();
  }

  /** @throws MeshError `policy-invalid` */
  #use(text: string | undefined): void {
    const loaded = text === undefined ? undefined : parsePolicy(text, this.#place);
    this.#policy = loaded?.policy ?? NO_POLICY;
    this.#concerns = loaded?.concerns ?? [];
    this.#problem = undefined;
  }

  #refuse(error: unknown): void {
    const problem = String(asMeshError(error).facts.problem).trim().replaceAll(/\n\s*/g, '; ');
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#parts.runtime.log.warn({ file: this.#place.file, problem }, 'the changed policy for other orgs is refused');
  }
}
