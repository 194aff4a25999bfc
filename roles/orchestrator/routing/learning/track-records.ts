import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import type { RemarkOutcomes } from '#protocols/records/outcome-records.ts';

/** How the remarks of one general fared in one language. */
export interface TrackRecord {
  /** Pull requests on which it posted remarks. */
  readonly pulls: number;
  /** Share of its remarks that helped. Each pull request counts the same, however many it has. */
  readonly score: number;
}

interface Tally {
  posted: number;
  helped: number;
}

/** The outcomes of remarks, arranged for decisions. */
export class TrackRecords {
  /** Language and general → pull request → its remarks. */
  readonly #tallies = new Map<string, Map<string, Tally>>();
  /** Repository → language → pull requests with remarks in it. */
  readonly #languages = new Map<string, Map<string, Set<string>>>();
  readonly #authors = new Map<string, Set<string>>();

  add({ subject, general, model, language, repository, outcomes }: RemarkOutcomes): void {
    if (!outcomes.includes('posted')) return;
    this.#authors.getOrInsertComputed(subject, () => new Set()).add(general);
    if (language === '') return;
    const languages = this.#languages.getOrInsertComputed(
      repository.toLowerCase(),
      () => new Map<string, Set<string>>(),
    );
    languages.getOrInsertComputed(language, () => new Set()).add(subject);
    // Fixed rules report the same findings for every general.
    if (model === 'offline-rules') return;
    const pulls = this.#tallies.getOrInsertComputed(`${language}\n${general}`, () => new Map<string, Tally>());
    const tally = pulls.getOrInsertComputed(subject, () => ({ posted: 0, helped: 0 }));
    tally.posted++;
    if (hasHelped(outcomes)) tally.helped++;
  }

  get(general: string, language: string): TrackRecord | undefined {
    const pulls = [...(this.#tallies.get(`${language}\n${general}`)?.values() ?? [])];
    if (pulls.length === 0) return undefined;
    const sum = sumBy(pulls, ({ posted, helped }) => helped / posted);
    return { pulls: pulls.length, score: sum / pulls.length };
  }

  /** Returns the language in which most pull requests of a repository had remarks. Events do not list their files. */
  findLanguage(repository: string): string | undefined {
    const languages = [...(this.#languages.get(repository.toLowerCase()) ?? [])];
    return languages.sort(([a, ofA], [b, ofB]) => ofB.size - ofA.size || compareText(a, b))[0]?.[0];
  }

  /** Returns the generals that have posted remarks on a pull request. */
  listAuthors(subject: string): readonly string[] {
    return [...(this.#authors.get(subject) ?? [])];
  }
}

function hasHelped(outcomes: readonly string[]): boolean {
  return !outcomes.includes('withdrawn') && (outcomes.includes('fixed') || outcomes.includes('thumbsUp'));
}
