import { shortenSetId } from '#protocols/display/set-text.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import type { AppliedSets, KnownSet } from '#roles/replica/definitions/applied-sets.ts';
import { compareFiles, toVerb } from './changes.ts';

export type AuditedSets = Pick<AppliedSets, 'filesOf' | 'history'>;

/** The writer of a refused set may claim a time that no date can show. */
const MAX_TIME = Date.UTC(9999, 0);

/** Returns what happened to the stored sets. They outlive the actions of events, so the audit reads them directly. */
export function listSetActions(sets: AuditedSets, since = 0): AuditLine[] {
  const history = sets.history();
  return history.flatMap((set) => describeSet(set, history, sets, since));
}

/** Returns what the arrival of one set adds to the audit: the set itself, and the losses at its version. */
export function listArrivalActions(id: string, sets: AuditedSets): AuditLine[] {
  const history = sets.history();
  const arrived = history.find(({ stamp }) => stamp.id === id);
  if (arrived === undefined) return [];
  const beaten = history.filter((set) => set.state === 'lost' && findRival(set, history) === arrived);
  return [...describeSet(arrived, history, sets, 0), ...beaten.map((set) => describeLoss(set, history))];
}

function describeSet(set: KnownSet, history: readonly KnownSet[], sets: AuditedSets, since: number): AuditLine[] {
  const losses = set.state === 'lost' ? [describeLoss(set, history)].filter(({ at }) => at >= since) : [];
  if (set.stamp.at < since) return losses;
  if (set.state === 'refused') return [toLine(set, 'refused', { writer: set.writer, problem: set.refusal?.problem })];
  const before = set.replaces === undefined ? [] : sets.filesOf(set.replaces);
  const after = sets.filesOf(set.stamp.id) ?? [];
  const names = (files: readonly { readonly name: string }[]) => files.map(({ name }) => name);
  const changes =
    before === undefined
      ? [['files', names(after)]]
      : [...Map.groupBy(compareFiles(before, after), toVerb)].map(([verb, files]) => [verb, names(files)]);
  const removedReviews = set.removedReviews.length > 0 ? set.removedReviews : undefined;
  return [toLine(set, 'applied', { ...Object.fromEntries(changes), removedReviews }), ...losses];
}

function describeLoss(set: KnownSet, history: readonly KnownSet[]): AuditLine {
  const { id, version, by, at } = (findRival(set, history) ?? set).stamp;
  const line = toLine(set, 'lost', { winner: { version, by, set: shortenSetId({ id }) }, fix: describeRecovery(set) });
  return { ...line, at: Math.min(Math.max(at, line.at), MAX_TIME) };
}

/** Returns the set that won instead: the one of the same version, or else the current one. */
export function findRival({ stamp }: KnownSet, history: readonly KnownSet[]): KnownSet | undefined {
  const winners = history.filter(({ state }) => state === 'current' || state === 'replaced');
  return winners.find((set) => set.stamp.version === stamp.version) ?? winners[0];
}

export function describeRecovery({ stamp }: KnownSet): string {
  return `Get its files with \`mindmesh generals export DIR --set ${shortenSetId(stamp)}\`, merge what you need into your directory, and apply that.`;
}

function toLine({ stamp }: KnownSet, verb: 'applied' | 'lost' | 'refused', details: object): AuditLine {
  const { id, version, by, at } = stamp;
  const payload = { version, by, set: shortenSetId(stamp), ...details };
  return {
    id: `set-${id}-${verb}`,
    at: Math.min(at, MAX_TIME),
    general: 'people',
    action: `definitions-${verb}`,
    actor: by,
    payload,
  };
}
