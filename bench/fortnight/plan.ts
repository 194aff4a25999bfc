import { shuffled } from '../../test/fakes/manual-runtime.ts';
import { type Chance, chanceOf } from '../../test/sim/whole/chance.ts';

export interface Pull {
  readonly name: string;
  /** It was opened before the install. */
  readonly isOld: boolean;
  readonly isDraft: boolean;
  readonly isExternal: boolean;
  readonly files: readonly { readonly kind: FileKind; readonly lines: number }[];
  /** The severity of a flaw in its first file, which its second push fixes. */
  readonly flaw?: Flaw;
}

export interface Issue {
  readonly name: string;
  readonly isOld: boolean;
}

export type FileKind = 'code' | 'test' | 'data' | 'doc' | 'build' | 'workflow';
export type Flaw = 'high' | 'medium';

type PullStep =
  | { readonly kind: 'open' | 'ready' | 'review' | 'reply' | 'comment' | 'label' | 'merge' | 'close' }
  | { readonly kind: 'push'; readonly lines: number; readonly isRebase: boolean }
  | { readonly kind: 'ci'; readonly isRed: boolean };
export type PullAct = PullStep & { readonly item: Pull };
export type IssueAct = { readonly kind: 'open' | 'comment' | 'label' | 'close'; readonly item: Issue };
export type Act = PullAct | IssueAct;

/** Similar pull requests. `pushes`, `flaws` and `ends` are totals of the group. */
interface Group {
  readonly count: number;
  readonly isOld: boolean;
  readonly lines: readonly [from: number, to: number];
  readonly kinds: readonly [FileKind, ...FileKind[]];
  readonly pushes: number;
  readonly draft?: 'stays' | 'gets ready';
  readonly flaws?: readonly Flaw[];
  readonly ends?: readonly ('merge' | 'close')[];
}

const LARGE = ['code', 'code', 'test', 'test', 'build'] as const;
const SMALL = ['code', 'test', 'doc', 'doc', 'build', 'workflow'] as const;

/** The counts in this file are those of bitcoin-core/secp256k1 from 19 January to 1 February 2026. */
const GROUPS: readonly Group[] = [
  {
    count: 1,
    isOld: true,
    lines: [7_500, 8_500],
    kinds: ['code', 'test', 'test', 'data', 'data'],
    pushes: 2,
    draft: 'stays',
  },
  { count: 1, isOld: true, lines: [1_400, 1_700], kinds: LARGE, pushes: 3, draft: 'gets ready' },
  { count: 2, isOld: true, lines: [900, 1_100], kinds: LARGE, pushes: 5, flaws: ['high', 'high'] },
  { count: 5, isOld: true, lines: [10, 100], kinds: SMALL, pushes: 9, flaws: ['medium'], ends: ['merge', 'close'] },
  { count: 7, isOld: true, lines: [10, 500], kinds: SMALL, pushes: 0, ends: ['merge', 'merge', 'merge'] },
  { count: 1, isOld: false, lines: [1, 35], kinds: SMALL, pushes: 1, draft: 'gets ready', ends: ['merge'] },
  { count: 2, isOld: false, lines: [1, 35], kinds: SMALL, pushes: 4 },
  {
    count: 10,
    isOld: false,
    lines: [1, 35],
    kinds: SMALL,
    pushes: 0,
    flaws: ['medium', 'high', 'medium'],
    ends: ['merge', 'close', 'close', 'close', 'close'],
  },
];
/** Acts that are spread over all pull requests. */
const TALK = { review: 31, reply: 30, comment: 46, label: 24 } as const;
const ISSUES = [
  { isOld: true, steps: [...repeat(34, 'comment'), 'label', 'label', 'close'] },
  { isOld: true, steps: ['close'] },
  { isOld: true, steps: ['label'] },
  { isOld: false, steps: ['open', 'label', 'label', 'label'] },
] as const;
const HEADS_PER_RED_RUN = 6;

/** Returns what people and CI do in two weeks, in order. Another seed changes sizes and order, but no total. */
export function planFortnight(seed: number): readonly Act[] {
  const chance = chanceOf(seed);
  const stories = GROUPS.flatMap((group, i) =>
    Array.from({ length: group.count }, (_, n) => drawStory(group, n, `pull_${i}_${n}`, chance)),
  );
  // People talk most where the work is, so a pull request has one lot, and one more for each push or change of state.
  const lots = stories.flatMap(({ middle }) => repeat(1 + middle.length, middle));
  for (const kind of ['review', 'reply', 'comment', 'label'] as const)
    for (let i = 0; i < TALK[kind]; i++) lots[chance.whole(0, lots.length - 1)]?.push({ kind });
  let heads = 0;
  const withCi = (step: PullStep): PullStep[] =>
    step.kind === 'open' || step.kind === 'push'
      ? [step, { kind: 'ci', isRed: ++heads % HEADS_PER_RED_RUN === 0 }]
      : [step];
  const ofPulls = stories.map(({ item, middle, end }): Act[] => {
    const start: PullStep[] = item.isOld ? [] : [{ kind: 'open' }];
    return [...start, ...shuffled(middle, chance.random), ...end].flatMap(withCi).map((step) => ({ ...step, item }));
  });
  const ofIssues = ISSUES.map(({ isOld, steps }, i): Act[] => {
    const item = { name: `issue_${i}`, isOld };
    return steps.map((kind) => ({ kind, item }));
  });
  return interleave([...ofPulls, ...ofIssues], chance);
}

export function isOnPull(act: Act): act is PullAct {
  return 'files' in act.item;
}

function drawStory(group: Group, index: number, name: string, chance: Chance) {
  const flaw = group.flaws?.[index];
  const lines = chance.whole(...group.lines);
  const count = Math.ceil(Math.sqrt(lines) / 2);
  const files = Array.from({ length: count }, (_, i) => ({
    kind: flaw !== undefined && i === 0 ? 'code' : chance.pick(group.kinds),
    lines: Math.ceil(lines / count),
  }));
  const item: Pull = {
    name,
    isOld: group.isOld,
    isDraft: group.draft !== undefined,
    isExternal: chance.percent(65),
    files,
    flaw,
  };
  const pushes = Math.ceil((group.pushes - index) / group.count);
  const middle: PullStep[] = Array.from({ length: pushes }, () => drawPush(chance));
  if (group.draft === 'gets ready') middle.push({ kind: 'ready' });
  const kind = group.ends?.[index];
  return { item, middle, end: kind === undefined ? [] : [{ kind }] };
}

/** One push in six only rebases, one in four is larger and rebases too, and the others add a few lines. */
function drawPush(chance: Chance): PullStep {
  const lot = chance.whole(1, 12);
  if (lot <= 2) return { kind: 'push', lines: 0, isRebase: true };
  if (lot <= 5) return { kind: 'push', lines: chance.whole(10, 80), isRebase: true };
  return { kind: 'push', lines: chance.whole(1, 7), isRebase: false };
}

/** Merges the lists at random, and keeps the order within each. */
function interleave<T>(lists: readonly T[][], chance: Chance): T[] {
  const turns = lists.flatMap((list) => repeat(list.length, list));
  return shuffled(turns, chance.random).flatMap((list) => list.splice(0, 1));
}

function repeat<const T>(count: number, value: T): T[] {
  return Array.from({ length: count }, () => value);
}
