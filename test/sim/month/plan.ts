import { type Chance, chanceOf } from '../whole/chance.ts';

/** Generals that review code. Each sees different faults, and some see the same ones. */
export const REVIEWERS = ['code-review', 'security', 'architecture'] as const;
export type Reviewer = (typeof REVIEWERS)[number];

export interface Fault {
  readonly id: string;
  readonly seenBy: readonly Reviewer[];
}

export interface PlannedPull {
  readonly name: string;
  readonly author: 'alice' | 'bob';
  /** Files of each commit. Every commit adds one, and a later one may fix or move what an earlier one introduced. */
  readonly heads: readonly Readonly<Record<string, string>>[];
  readonly end: 'merged' | 'closed' | 'open';
}

export interface PlannedIssue {
  readonly title: string;
  readonly body: string;
  /** The text leaves open what to do. */
  readonly isUnclear: boolean;
  readonly isOfBot: boolean;
  /** What its author replies below it. */
  readonly answer?: string;
  readonly isClosed: boolean;
}

export interface Month {
  readonly pulls: readonly PlannedPull[];
  readonly issues: readonly PlannedIssue[];
  readonly faults: readonly Fault[];
}

/** Returns what a team does in a month, as plain data: the same seed gives the same month. */
export function monthOf(seed: number, { pulls: ofPulls = 40, issues: ofIssues = 40 } = {}): Month {
  const chance = chanceOf(seed);
  const faults = Array.from({ length: ofPulls / 2 }, (_, at): Fault => {
    const seenBy = REVIEWERS.filter(() => chance.percent(60));
    return { id: `fault-${String(at + 1).padStart(2, '0')}`, seenBy: seenBy.length > 0 ? seenBy : ['code-review'] };
  });
  const pulls = Array.from({ length: ofPulls }, (_, at) => pullOf(at, faults[at / 2], chance.fork(`pull ${at}`)));
  const issues = Array.from({ length: ofIssues }, (_, at) => issueOf(at, chance.fork(`issue ${at}`)));
  return { pulls, issues, faults };
}

/** Every second pull request introduces a fault in its first commit. */
function pullOf(at: number, fault: Fault | undefined, chance: Chance): PlannedPull {
  const name = `change-${String(at + 1).padStart(2, '0')}`;
  // Architecture passes a small change outside its field, so what it alone can see lies in an interface.
  const path = `src/${fault?.seenBy.join() === 'architecture' ? 'api/' : ''}${name}.js`;
  const later = chance.whole(0, 2);
  const heads = [
    { [path]: codeOf(name, fault) },
    ...Array.from({ length: later }, (_, i) => ({
      [`docs/${name}-${i + 1}.md`]: `# ${name}\n\nPart ${i + 1}.\n`,
      ...(i === 0 &&
        fault && { [path]: chance.percent(50) ? codeOf(name) : `// Moved down.\n\n${codeOf(name, fault)}` }),
    })),
  ];
  const author = chance.pick<PlannedPull['author']>(['alice', 'bob']);
  return {
    name,
    author,
    heads,
    end: chance.pick<PlannedPull['end']>(['merged', 'merged', 'merged', 'closed', 'open']),
  };
}

function codeOf(name: string, fault?: Fault): string {
  const told = fault === undefined ? '' : ` // ${fault.id} for ${fault.seenBy.join(' ')}`;
  const id = name.replace('-', '');
  return [
    `/** The sum of ${name}. */`,
    `export function ${id}(prices) {`,
    `  return prices.reduce((sum, price) => sum + price, 0);${told}`,
    '}',
    '',
  ].join('\n');
}

function issueOf(at: number, chance: Chance): PlannedIssue {
  const isOfBot = at % 10 === 9;
  const isUnclear = !isOfBot && at % 2 === 0;
  const name = `wish-${String(at + 1).padStart(2, '0')}`;
  return {
    title: isOfBot ? 'Dependency Dashboard' : `Customers ask for ${name}`,
    body: isUnclear ? `Something about ${name}, unclear.` : `A page that lists every ${name} by date, newest first.`,
    isUnclear,
    isOfBot,
    ...(isUnclear && chance.percent(50) && { answer: `For everybody who has a ${name}.` }),
    isClosed: chance.percent(40),
  };
}
