import { resolveGeneralName } from '#protocols/generals.ts';
import { ALL_CLUSTERS } from '#protocols/work/question.ts';
import { formatNames } from '../format-names.ts';
import { type Addressee, formatAddressee, getOwnName } from './directory.ts';

/** The recipient of a question, as its author wrote it. */
export interface Address {
  readonly general?: string;
  readonly specialisation?: string;
  readonly cluster?: string;
  readonly partner?: string;
}

export interface Asker {
  /** The default if the address names neither a general nor a specialisation. */
  readonly general: string;
  /** Preferred if the address names no cluster. */
  readonly cluster: string;
  /** The asker is that general in that cluster, which need not ask itself. */
  readonly isGeneral: boolean;
}

/** `absent`: recipients of a broadcast that cannot be asked now. */
export type Resolution =
  { readonly asked: readonly Addressee[]; readonly absent: readonly Addressee[] } | { readonly problem: string };

/** Maximum number of names in a message. */
const MAX_NAMES = 30;

/** Finds who gets a question: one general, or one in each cluster. */
export function resolveAddress(address: Address, asker: Asker, directory: readonly Addressee[]): Resolution {
  const { partner, cluster } = address;
  if (partner !== undefined && cluster !== undefined) return { problem: 'specify a cluster or a partner, not both' };
  // People and models write both.
  const isAll = cluster === ALL_CLUSTERS || (cluster === 'all' && directory.every((each) => each.cluster !== 'all'));
  const there = directory.filter(
    (each) => each.partner === partner && (cluster === undefined || isAll || each.cluster === cluster),
  );
  if (there.length === 0) return { problem: describeUnknownPlace(address, directory) };
  const matching = there.filter((each) => isMeant(each, address, asker));
  if (matching.length === 0) return { problem: describeUnknownGeneral(address, asker, there) };
  const others = matching.filter(
    (each) => !asker.isGeneral || each.general !== asker.general || each.cluster !== asker.cluster,
  );
  if (others.length === 0) return { problem: 'you cannot ask yourself: specify another general or another cluster' };
  const marked = markWithoutModel(others);
  const groups = isAll ? [...Map.groupBy(marked, (each) => each.cluster).values()] : [marked];
  const chosen = groups.flatMap((group) => group.toSorted((a, b) => rank(a, asker) - rank(b, asker)).slice(0, 1));
  const asked = chosen.filter(({ obstacle }) => obstacle === undefined);
  const absent = chosen.filter(({ obstacle }) => obstacle !== undefined);
  return asked.length > 0 ? { asked, absent } : { problem: absent.map(describeAbsence).join('; ') };
}

export function describeAbsence(addressee: Addressee): string {
  return `${formatAddressee(addressee)} cannot be asked, because ${addressee.obstacle}`;
}

function isMeant(addressee: Addressee, { general, specialisation }: Address, asker: Asker): boolean {
  const name = getOwnName(addressee);
  if (general === undefined && specialisation === undefined) return name === asker.general;
  const isNamed = general === undefined || [general, resolveGeneralName(general), `${general}-general`].includes(name);
  const wanted = specialisation?.toLowerCase();
  return isNamed && (wanted === undefined || addressee.specialisations.some((each) => each.toLowerCase() === wanted));
}

/** Fixed rules answer no question, so a general without a model is not asked while another can answer (W13). */
function markWithoutModel(all: readonly Addressee[]): readonly Addressee[] {
  if (!all.some(({ obstacle, lacksModel }) => obstacle === undefined && !lacksModel)) return all;
  return all.map((each) =>
    each.lacksModel ? { ...each, obstacle: each.obstacle ?? 'none of its nodes has a model' } : each,
  );
}

/** Lower is better: one that can be asked, then one that sees its cluster, then one nearby. */
function rank({ obstacle, lacksTools, cluster }: Addressee, asker: Asker): number {
  // A general asks about its own cluster unless it names another.
  const isBlind = lacksTools === true && !asker.isGeneral;
  return (obstacle === undefined ? 0 : 4) + (isBlind ? 2 : 0) + (cluster === asker.cluster ? 0 : 1);
}

function describeUnknownPlace({ cluster, partner }: Address, directory: readonly Addressee[]): string {
  if (partner !== undefined) {
    const partners = listNames(directory.flatMap((each) => each.partner ?? []));
    return `no partner ${JSON.stringify(partner)} currently shares a general with this organisation (partners: ${partners})`;
  }
  const clusters = listNames(directory.flatMap((each) => each.cluster ?? []));
  return `no general runs in the cluster ${JSON.stringify(cluster ?? ALL_CLUSTERS)} (clusters: ${clusters})`;
}

function describeUnknownGeneral({ general, specialisation }: Address, asker: Asker, there: readonly Addressee[]) {
  const generals = listNames(there.map(getOwnName));
  if (specialisation === undefined)
    return `no general ${JSON.stringify(general ?? asker.general)} runs there (generals: ${generals})`;
  const who = general === undefined ? 'no general' : `no general ${JSON.stringify(general)}`;
  return `${who} there has the specialisation ${JSON.stringify(specialisation)} (generals: ${generals})`;
}

function listNames(names: readonly string[]): string {
  return formatNames([...new Set(names)], MAX_NAMES) || 'none';
}
