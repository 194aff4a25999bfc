import { BoundedMap } from '#lib/bounded-map.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { truncate } from '#lib/truncate.ts';
import type { DefinitionFile } from '#protocols/definitions/definitions.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import type { SetRefusal, SetReport } from '#protocols/definitions/set-report.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import {
  digestFiles,
  encodeSignedFields,
  type SetHeader,
  type SignedSet,
  toSetHeader,
} from '#protocols/definitions/signed-set.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { formatProblem } from '#protocols/settings/problem.ts';
import { timestamp } from '#protocols/time.ts';
import type { AppliedDefinitions, AppliedSet } from '../../ports/applied-definitions.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { eachRow, getRow } from '../tables/rows.ts';
import { compareSets, describeSuccessor, hasLost, rankSets } from './ranking.ts';
import { findSetRefusal, findWriterRefusal, type SetTrustOptions, type SetTrustParts } from './set-trust.ts';

export interface AppliedSetsOptions extends Pick<SetTrustOptions, 'from'> {
  readonly card: NodeCard;
}

export interface AppliedSetsParts extends SetTrustParts {
  readonly journal: Pick<Journal, 'append' | 'onCommit'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
}

/** A set that this node has, and what became of it. */
export interface KnownSet {
  readonly stamp: SetStamp;
  readonly writer: PeerId;
  /** `lost`: the current set was applied without knowing this one. `refused`: the set does not count here. */
  readonly state: 'current' | 'replaced' | 'lost' | 'refused';
  /** Id of the set that it replaced. */
  readonly replaces?: string;
  readonly removedReviews: readonly string[];
  /** Why this node does not run a refused set, or a current one that it cannot parse. */
  readonly refusal?: SetRefusal;
  /** A lost set, after which a set was applied on a node that knew of the loss. */
  readonly isResolved?: true;
}

export interface SetDraft {
  readonly files: readonly DefinitionFile[];
  /** The person or token. */
  readonly by: string;
  /** Id of the current set when the caller read it; undefined if there was none. */
  readonly replaces: string | undefined;
  readonly removedReviews?: readonly string[];
}

/** Any member can write sets that do not count, so only the latest to arrive are held in memory. */
const MAX_REFUSED_SETS = 256;
const MAX_PARSED_SETS = 8;
/** Limited so that they fit into a presence. */
const MAX_REPORTED_SETS = 4;
const MAX_PROBLEM_CHARS = 300;

/** Decides which of the sets in the logs this node runs, and writes new ones (T12). */
export class AppliedSets implements AppliedDefinitions {
  readonly #card: NodeCard;
  readonly #trust: SetTrustOptions;
  readonly #parts: AppliedSetsParts;
  readonly #counting = new Map<string, SetHeader>();
  readonly #refused = new BoundedMap<string, { readonly set: SetHeader; readonly refusal: SetRefusal }>(
    MAX_REFUSED_SETS,
  );
  readonly #parsed = new BoundedMap<string, AppliedSet | SetRefusal>(MAX_PARSED_SETS);
  readonly #listeners = new Set<() => void>();
  readonly #reportListeners: (() => void)[] = [];
  readonly #writes = new KeyedMutex();
  /** The sets that count, the winner first. */
  #ranked: readonly SetHeader[] = [];
  #running: AppliedSet | undefined;
  #report: SetReport;

  constructor({ card, from }: AppliedSetsOptions, parts: AppliedSetsParts) {
    this.#card = card;
    this.#trust = { org: card.org, from };
    this.#parts = parts;
    this.#report = { from: [...from] };
    parts.journal.onCommit((entries) => {
      let hasSet = false;
      for (const { decoded } of entries) {
        if (!decoded.ok || decoded.record.type !== 'card' || decoded.record.definitions === undefined) continue;
        this.#judge(toSetHeader(decoded.record.definitions));
        hasSet = true;
      }
      if (hasSet) this.#choose();
    });
  }

  /** Judges the stored sets. Call it before the roles start, and whenever the org's keys or revocations change. */
  async load(): Promise<void> {
    for await (const [, { set }] of eachRow(this.#parts.tables, 'definition_sets')) this.#judge(set);
    this.#choose();
  }

  current(): AppliedSet | undefined {
    return this.#running;
  }

  find(id: string): AppliedSet | undefined {
    const set = this.#counting.get(id);
    const parsed = set && this.#parse(set);
    return parsed && 'stamp' in parsed ? parsed : undefined;
  }

  findAt(time: number): AppliedSet | undefined {
    const set = this.history().find(
      ({ state, stamp }) => (state === 'current' || state === 'replaced') && stamp.at <= time,
    );
    return set && this.find(set.stamp.id);
  }

  isAwaited(id: string): boolean {
    return this.#trust.from.length > 0 && getRow(this.#parts.tables, 'definition_sets', id) === undefined;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls the listener after `report` has changed. */
  onReport(listener: () => void): void {
    this.#reportListeners.push(listener);
  }

  /** Returns what this node announces in its presence. */
  report(): SetReport {
    return this.#report;
  }

  /** Returns the set that the next one replaces. It differs from `current` only if this node cannot parse it. */
  newest(): SetStamp | undefined {
    const [winner] = this.#ranked;
    return winner && toStamp(winner);
  }

  /** Whether this node has the set, and accepts its writer. */
  counts(id: string): boolean {
    return this.#counting.has(id);
  }

  /** Returns the files of a set that counts, even if this node cannot parse them. */
  filesOf(id: string): readonly DefinitionFile[] | undefined {
    return this.counts(id) ? getRow(this.#parts.tables, 'definition_files', id) : undefined;
  }

  /** Returns the files of a refused set. They never run, but may be the only copy after the org was renamed. */
  refusedFilesOf(id: string): readonly DefinitionFile[] | undefined {
    return this.#refused.get(id) && getRow(this.#parts.tables, 'definition_files', id);
  }

  /** Returns the sets that count, the winner first, and then the refused ones. */
  history(): readonly KnownSet[] {
    const [winner] = this.#ranked;
    const counting = this.#ranked.map((set): KnownSet => {
      if (set === winner) return { ...describeSet(set), state: 'current', refusal: this.#findParseRefusal(set) };
      if (winner === undefined || !hasLost(set, winner)) return { ...describeSet(set), state: 'replaced' };
      return { ...describeSet(set), state: 'lost', ...(winner.knownLosers.includes(set.id) && { isResolved: true }) };
    });
    const refused = [...this.#refused.values()].sort((a, b) => b.set.at - a.set.at);
    return [
      ...counting,
      ...refused.map(({ set, refusal }): KnownSet => ({ ...describeSet(set), state: 'refused', refusal })),
    ];
  }

  /** Returns why a set that this node writes would not count even here; undefined if it would. */
  findOwnRefusal(): SetRefusal | undefined {
    return this.findWriterRefusal(this.#describeSelf());
  }

  /** Returns why this node accepts no definitions from a peer. The caller verifies that the peer is who it claims. */
  findWriterRefusal(peer: Pick<SetHeader, 'writer' | 'credential'>): SetRefusal | undefined {
    return findWriterRefusal(peer, this.#trust, this.#parts);
  }

  /**
   * Makes the files the current set, if the set that the caller read still is. Resolves once the record is synced.
   * @throws MeshError `apply-refused`, `apply-conflict`, `request-invalid`, `record-too-large`
   */
  write({ files, by, replaces, removedReviews = [] }: SetDraft): Promise<SetStamp> {
    return this.#writes.run('', async () => {
      const refusal = this.findOwnRefusal();
      if (refusal !== undefined)
        throw new MeshError('apply-refused', { problem: refusal.problem }, { fix: refusal.fix });
      const newest = this.newest();
      if (newest?.id !== replaces)
        throw new MeshError('apply-conflict', {
          current: newest ? `version ${newest.version} by ${newest.by}` : 'none',
        });
      const [problem] = parseDefinitions(files).problems;
      if (problem !== undefined) throw new MeshError('request-invalid', { problem: formatProblem(problem) });
      const { identity, runtime } = this.#parts;
      const claims = {
        ...describeSuccessor(this.#ranked),
        ...this.#describeSelf(),
        by,
        at: timestamp(runtime),
        removedReviews: [...removedReviews],
      };
      const signature = identity.sign(
        encodeSignedFields({ ...claims, filesDigest: digestFiles(files) }, this.#card.org),
      );
      const set = { ...claims, files: [...files], signature: Buffer.from(signature).toString('hex') };
      await this.#append(set);
      return toStamp(toSetHeader(set));
    });
  }

  /** Writes a set that counts again, so that the floors can pass its earlier records (L10). */
  async copy(id: string): Promise<void> {
    const [set, files] = [this.#counting.get(id), this.filesOf(id)];
    if (set === undefined || files === undefined) return;
    const { id: _id, filesDigest: _filesDigest, ...claims } = set;
    await this.#append({ ...claims, files: [...files] });
  }

  /** Forgets a set whose rows were deleted. */
  forget(id: string): void {
    if (this.#counting.delete(id) || this.#refused.delete(id)) this.#choose();
  }

  async #append(definitions: SignedSet): Promise<void> {
    const { journal, runtime } = this.#parts;
    // The card is changed in place when the node's generals change.
    const card = structuredClone(this.#card);
    await journal.append({ type: 'card', at: timestamp(runtime), card, definitions });
  }

  #describeSelf(): Pick<SetHeader, 'writer' | 'credential'> {
    const own = this.#parts.credentials?.own();
    return { writer: this.#card.peer, ...(own && { credential: { node: own.credential, issuer: own.issuer } }) };
  }

  #judge(set: SetHeader): void {
    const refusal = findSetRefusal(set, this.#trust, this.#parts);
    if (refusal === undefined) {
      this.#refused.delete(set.id);
      this.#counting.set(set.id, set);
    } else {
      this.#counting.delete(set.id);
      this.#refused.set(set.id, { set, refusal });
    }
  }

  #choose(): void {
    this.#ranked = rankSets([...this.#counting.values()]);
    const running = this.#ranked.find((set) => this.#findParseRefusal(set) === undefined);
    const hasChanged = running?.id !== this.#running?.stamp.id;
    if (hasChanged) this.#running = running && this.find(running.id);
    const report = this.#buildReport(running);
    const isNewReport = JSON.stringify(report) !== JSON.stringify(this.#report);
    this.#report = report;
    if (hasChanged) this.#notifyChange();
    if (isNewReport) for (const listener of this.#reportListeners) listener();
  }

  /** A set is in the logs for good, so a listener that fails on it must not end the process at every start. */
  #notifyChange(): void {
    const { log } = this.#parts.runtime;
    const { id, version, by } = this.#running?.stamp ?? {};
    log.info(
      { id, version, by },
      id === undefined ? 'no applied definitions are in effect' : 'applied definitions loaded',
    );
    for (const listener of this.#listeners) {
      try {
        listener();
      } catch (error) {
        log.error({ id, problem: errorMessage(error) }, 'cannot use the applied definitions; please report this bug');
      }
    }
  }

  #buildReport(running: SetHeader | undefined): SetReport {
    const [winner] = this.#ranked;
    const unparsed = winner && this.#findParseRefusal(winner);
    const refused = [...this.#refused.values()]
      .filter(({ set, refusal }) =>
        refusal.reason === 'forged' ? this.#mayBeOfEarlierOrg(set, running) : !running || compareSets(set, running) < 0,
      )
      .sort((a, b) => compareSets(a.set, b.set));
    const newestOfWriters = [...Map.groupBy(refused, ({ set }) => set.writer).values()]
      .flatMap((sets) => sets.slice(0, 1))
      .sort((a, b) => b.set.at - a.set.at);
    const skipped = [...(unparsed ? [{ set: winner, refusal: unparsed }] : []), ...newestOfWriters]
      .slice(0, MAX_REPORTED_SETS)
      .map(({ set, refusal }) => ({ ...toReported(set), ...refusal }));
    return {
      from: this.#report.from,
      ...omitUndefined({ running: running && toReported(running), skipped: skipped.length > 0 ? skipped : undefined }),
    };
  }

  /** A signature covers the name of the org. Versions start again under a new name, so only the time shows what is newer. */
  #mayBeOfEarlierOrg(set: SetHeader, running: SetHeader | undefined): boolean {
    return running === undefined || (running.at < set.at && set.at <= this.#parts.runtime.wall());
  }

  #findParseRefusal(set: SetHeader): SetRefusal | undefined {
    const parsed = this.#parse(set);
    return 'stamp' in parsed ? undefined : parsed;
  }

  #parse(set: SetHeader): AppliedSet | SetRefusal {
    const parsed = this.#parsed.get(set.id) ?? parseSet(set, this.filesOf(set.id));
    this.#parsed.set(set.id, parsed);
    return parsed;
  }
}

function parseSet(set: SetHeader, files: readonly DefinitionFile[] | undefined): AppliedSet | SetRefusal {
  if (files === undefined)
    return { reason: 'invalid', problem: 'the files of the set are missing', fix: 'Run `mindmesh apply` again.' };
  try {
    const { definitions, problems } = parseDefinitions(files);
    const [problem] = problems;
    if (problem !== undefined) return toParseRefusal(formatProblem(problem));
    return { stamp: toStamp(set), files, definitions, removedReviews: set.removedReviews };
  } catch (error) {
    // A bug in the parser must not stop every node at once.
    return toParseRefusal(errorMessage(error));
  }
}

function toParseRefusal(problem: string): SetRefusal {
  return {
    reason: 'invalid',
    problem: `this version cannot parse the set: ${truncate(problem, MAX_PROBLEM_CHARS)}`,
    fix: 'Upgrade the node to the version of the applying node, or correct the file and apply again.',
  };
}

function toStamp({ id, version, by, at }: SetHeader): SetStamp {
  return { id, version, by, at };
}

function toReported({ id, version, writer }: SetHeader): NonNullable<SetReport['running']> {
  return { id, version, writer };
}

function describeSet(set: SetHeader): Omit<KnownSet, 'state'> {
  return { stamp: toStamp(set), writer: set.writer, replaces: set.ancestors[0], removedReviews: set.removedReviews };
}
