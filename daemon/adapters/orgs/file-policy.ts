import type { Concern } from '#protocols/api/operator.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { BorderOffer } from '#protocols/orgs/border.ts';
import { acceptOffer, isAcceptedFrom, isAlwaysPublished, isSharedWith, shareEvent } from '#roles/policy/orgs/decide.ts';
import { NO_POLICY, type Policy } from '#roles/policy/orgs/schema.ts';
import type { AcceptDecision, KnownOrg, OrgPolicy, OrgQuota, ShareDecision } from '#roles/ports/orgs/org-policy.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { cacheByStamp } from '../../node/config/file-stamp.ts';
import { type ConfigFileSystem, REAL_FILE_SYSTEM } from '../../node/config/files.ts';
import { type PolicySource, parsePolicy, readPolicyFile } from './load-policy.ts';

/**
 * Polling interval. Watching the file instead would miss changes on network file systems, and in Kubernetes, which
 * replaces the directory.
 */
const POLL_MS = 5_000;
const UNREADABLE = Symbol('unreadable');

interface FilePolicyParts {
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly redact: Redact;
  /** Default: the real file system. */
  readonly files?: Pick<ConfigFileSystem, 'read' | 'stamp'>;
}

/**
 * The policy in `orgs.yaml`. Reloads the file when it changes; an invalid one is reported, and the old policy stays.
 */
export class FilePolicy implements OrgPolicy {
  readonly #source: PolicySource;
  readonly #parts: FilePolicyParts;
  readonly #listeners: (() => void)[] = [];
  #policy: Policy = NO_POLICY;
  /** Text at the last poll; undefined if there was no file. */
  #lastRead: string | undefined;
  /** Text that was last parsed, valid or not. */
  #lastParsed: string | undefined | typeof UNREADABLE;
  #problem: string | undefined;
  #concerns: readonly Concern[] = [];
  #cancelPoll: (() => void) | undefined;

  private constructor(source: PolicySource, parts: FilePolicyParts) {
    this.#source = source;
    this.#parts = parts;
  }

  /** @throws MeshError `policy-invalid` */
  static async open(source: PolicySource, parts: FilePolicyParts): Promise<FilePolicy> {
    const opened = new FilePolicy(source, parts);
    const text = await readPolicyFile(source.file, parts.files);
    opened.#apply(text);
    opened.#lastRead = text;
    opened.#lastParsed = text;
    return opened;
  }

  /** Why the current file is not in use; undefined if it is. */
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
    const poll = async () => {
      await this.#poll();
      if (this.#cancelPoll !== undefined) this.start();
    };
    this.#cancelPoll = this.#parts.runtime.after(POLL_MS, () => void poll(), 'poll');
  }

  stop(): void {
    this.#cancelPoll?.();
    this.#cancelPoll = undefined;
  }

  orgs(): readonly KnownOrg[] {
    return [...this.#policy].map(([name, { keys, network, addresses, keepDays, accept }]) => ({
      name,
      keys,
      addresses,
      keepDays,
      ...(accept.length === 0 && { acceptsNothing: true as const }),
      network,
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

  isAlwaysPublished(org: string, general: string): boolean {
    return isAlwaysPublished(this.#policy, org, general);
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

  readonly #read = cacheByStamp(
    () => (this.#parts.files ?? REAL_FILE_SYSTEM).stamp?.(this.#source.file),
    () => readPolicyFile(this.#source.file, this.#parts.files),
  );

  async #poll(): Promise<void> {
    try {
      this.#applyIfStable(await this.#read());
    } catch (error) {
      this.#lastParsed = UNREADABLE;
      this.#reportInvalid(error);
    }
  }

  /**
   * Applies a changed text once two consecutive polls have read it. A partly written file may be valid yet miss the end
   * of a rule, and editors delete a file before they rewrite it.
   */
  #applyIfStable(text: string | undefined): void {
    const isStable = text === this.#lastRead;
    this.#lastRead = text;
    if (!isStable || text === this.#lastParsed) return;
    this.#lastParsed = text;
    try {
      this.#apply(text);
    } catch (error) {
      this.#reportInvalid(error);
      return;
    }
    const orgs = [...this.#policy.keys()];
    this.#parts.runtime.log.info({ file: this.#source.file, orgs }, 'reloaded the partner policy');
    for (const listener of this.#listeners) listener();
  }

  /** @throws MeshError `policy-invalid` */
  #apply(text: string | undefined): void {
    const loaded = text === undefined ? undefined : parsePolicy(text, this.#source);
    this.#policy = loaded?.policy ?? NO_POLICY;
    this.#concerns = loaded?.concerns ?? [];
    this.#problem = undefined;
  }

  #reportInvalid(error: unknown): void {
    const problem = String(asMeshError(error).facts.problem).trim().replaceAll(/\n\s*/g, '; ');
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#parts.runtime.log.warn(
      { file: this.#source.file, problem },
      'rejected the changed partner policy, keeping the previous one',
    );
  }
}
