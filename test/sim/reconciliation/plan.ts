import { MINUTE_MS } from '../../../protocols/time.ts';
import { REVIEWER_MODES, type ReviewerMode } from '../../../protocols/work/review-team.ts';
import { APP, OUTSIDER, PRIVATE_MEMBER, READER } from '../month/accounts.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import type { MODEL_FAILURES } from './desk.ts';
import type { Settings } from './settings.ts';

/** `fix` removes all flaws of the file. A nit is a finding of medium severity. */
export type Edit = { readonly change: 'line' | 'flaw' | 'nit' | 'fix'; readonly path?: string };

/** `pull` counts the pull requests from 0. `by` defaults to a maintainer, and `author` means that of the pull request. */
interface OnPull {
  readonly pull: number;
  readonly by?: string;
}

interface Comment extends OnPull {
  /** The command is added to a harmless comment by an edit. */
  readonly isEdited?: boolean;
}

export type Action =
  | ({ readonly do: 'open'; readonly by?: string; readonly base?: string; readonly isDraft?: boolean } & Edit)
  /** Opens another pull request at the head of this one. */
  | ({ readonly do: 'copy'; readonly base?: string } & OnPull)
  | ({ readonly do: 'push' } & OnPull & Edit)
  /** Pushes a change that the text of a patch does not show: a line moves between equal places, or a mode toggles. */
  | ({ readonly do: 'move' | 'executable' | 'link'; readonly amends?: boolean } & OnPull)
  | ({ readonly do: 'merge' } & OnPull)
  /** These toggle a state, except for the force push, which returns to the previous head. */
  | ({ readonly do: 'force push' | 'draft' | 'close' | 'label' } & OnPull)
  /** `stack` is a branch at the first commit of the pull request. */
  | ({ readonly do: 'base'; readonly base: 'main' | 'release' | 'stack' } & OnPull)
  | { readonly do: 'settings'; readonly reviews: Settings }
  | ({ readonly do: 'command'; readonly text: (typeof COMMANDS)[number] } & Comment)
  | ({
      readonly do: 'override';
      readonly form: 'hash' | 'no hash' | 'finding' | 'thread';
      /** The author pushes a flaw just before or after the comment, whose webhook arrives last. */
      readonly race?: 'before' | 'after';
    } & Comment)
  /** Resolves the threads of serious findings, or unresolves them if all are resolved. */
  | ({ readonly do: 'threads' } & OnPull)
  | { readonly do: 'restart'; readonly node: string; readonly inMs?: number; readonly downMs: number }
  | { readonly do: 'model'; readonly failure?: keyof typeof MODEL_FAILURES; readonly delayMs?: number }
  /** `expire` outlasts the retention. `rescue` overrides every check that has not passed, while the model is down. */
  | { readonly do: 'rename' | 'expire' | 'rescue' };

export type Step = Action & {
  /** The delays in milliseconds after which each webhook is sent. Default: once, immediately. */
  readonly webhooks?: readonly number[];
  /** Milliseconds until the next step. */
  readonly thenMs?: number;
};

/** The general nodes. `split`: one has only a model, and the other only a credential. */
export type Staff = 'one' | 'two' | 'node without a model' | 'node without a credential' | 'split';

/** A run as data, so that steps can be removed from it, and a regression test can spell it out. */
export interface Plan {
  /** Decides the timing of the network and the disks. */
  readonly seed: number;
  readonly staff?: Staff;
  readonly reviewers?: ReviewerMode;
  readonly reviews?: Settings;
  /** Whether the model's answers contain an override command. */
  readonly injects?: boolean;
  readonly steps: readonly Step[];
}

export const EXTRA_NODE = 'extra';
export const LABEL = 'wip';
const STEPS = 26;
const MAX_PULLS = 4;
const COMMANDS = ['review', 'review', 'review', 'review full', 'why', 'pause', 'resume', 'cancel'] as const;
const PATHS = ['src/cart.ts', 'src/cart.ts', 'src/price.ts', 'tools/build.ts'] as const;
const AUTHORS = ['ada', 'ada', 'ada', OUTSIDER, OUTSIDER, APP] as const;
const COMMENTERS = ['bob', 'bob', 'bob', 'bob', PRIVATE_MEMBER, 'author', OUTSIDER, READER, APP] as const;
const ODDS = {
  open: 2,
  copy: 1,
  push: 6,
  'force push': 2,
  draft: 2,
  close: 2,
  label: 3,
  base: 2,
  settings: 3,
  command: 5,
  override: 5,
  threads: 3,
  restart: 2,
  model: 3,
  rename: 1,
  expire: 1,
  rescue: 1,
} as const satisfies Partial<Record<Action['do'], number>>;
const STAFF = ['one', 'one', 'two', 'node without a model', 'node without a credential', 'split'] as const;

/** Half of the seeds lose no webhook and restart no node, so that the mesh has little time to notice a change. */
export function planOf(seed: number): Plan {
  const chance = chanceOf(seed).fork('plan');
  const staff = chance.pick(STAFF);
  const isStormy = chance.percent(50);
  const kinds = Object.entries(ODDS).flatMap(([kind, odds]) => Array<Action['do']>(odds).fill(kind as Action['do']));
  const steps: Step[] = [];
  const count = (...some: Action['do'][]) => steps.filter((step) => some.includes(step.do)).length;
  let pull = 0;
  while (steps.length < STEPS) {
    const pulls = count('open', 'copy');
    const kind = pulls === 0 ? 'open' : (kinds[chance.whole(0, kinds.length - 1)] ?? 'open');
    const isOpening = kind === 'open' || kind === 'copy';
    if ((isOpening && pulls === MAX_PULLS) || (kind === 'restart' && !isStormy)) continue;
    // The two hours that this takes are most of the cost of a run.
    if (kind === 'expire' && (count('expire') > 0 || chance.percent(40))) continue;
    if (pulls > 0 && chance.percent(35)) pull = chance.whole(0, pulls - 1);
    const action = drawAction(kind, pull, staff, chance);
    if (isOpening) pull = pulls;
    const isSilent = (kind === 'settings' || kind === 'threads') && chance.percent(40);
    const storm = chance.pick([[], [], undefined, undefined, undefined, [0, 40_000], [chance.whole(1_000, 400_000)]]);
    const webhooks = isSilent ? [] : isStormy ? storm : undefined;
    const thenMs = chance.pick([0, 0, 300, 2_000, 2_000, 20_000, 20_000, 20_000, 90_000, 3 * MINUTE_MS]);
    // Sometimes a change stands for longer than the mesh may take to notice it.
    const isLasting = (kind === 'settings' || webhooks?.length === 0) && chance.percent(25);
    steps.push({ ...action, webhooks, thenMs: isLasting ? 13 * MINUTE_MS : thenMs });
  }
  const [reviews, injects] = [drawSettings(chance), chance.percent(50)];
  const reviewers = chance.pick(REVIEWER_MODES);
  return {
    seed,
    staff,
    reviewers,
    reviews,
    injects,
    steps: withEpisodes(steps, isStormy, chanceOf(seed).fork('episodes')),
  };
}

/** Adds sequences that single draws would rarely form. The hotfix is last, because nothing can follow a merge. */
function withEpisodes(steps: readonly Step[], isStormy: boolean, chance: Chance): Step[] {
  const pull = chance.whole(0, MAX_PULLS - 1);
  const toStep = (action: Action): Step => ({
    ...action,
    webhooks: isStormy && chance.percent(25) ? [] : undefined,
    thenMs: chance.pick([2_000, 20_000, 20_000]),
  });
  const subtle = (kind: 'move' | 'executable' | 'link'): Action => ({ do: kind, pull, amends: chance.percent(40) });
  const episodes: Action[][] = [
    [subtle('move'), subtle('move'), subtle(chance.pick(['executable', 'link'] as const))],
    [
      { do: 'settings', reviews: { authors: [...new Set(AUTHORS)].map((login) => `!${login}`) } },
      { do: 'push', pull, by: 'bob', change: 'flaw' },
      { do: 'push', pull, change: 'line' },
    ],
  ];
  const hotfix: Action[] = [
    { do: 'model', failure: chance.pick(['unavailable', 'unavailable', 'refused'] as const) },
    { do: 'push', pull, change: 'flaw' },
    { do: 'override', pull, form: 'hash' },
    { do: 'merge', pull },
  ];
  const episode = (episodes[chance.percent(65) ? 0 : 1] ?? []).map(toStep);
  return [
    ...steps.toSpliced(chance.whole(1, steps.length), 0, ...episode),
    ...(chance.percent(50) ? hotfix.map(toStep) : []),
  ];
}

function drawAction(kind: Action['do'], pull: number, staff: Staff, chance: Chance): Action {
  const edit: Edit = { change: chance.pick(['line', 'line', 'flaw', 'flaw', 'nit', 'fix']), path: chance.pick(PATHS) };
  const base = chance.pick(['main', 'main', 'release'] as const);
  const comment = { pull, by: chance.pick(COMMENTERS), isEdited: chance.percent(12) || undefined };
  switch (kind) {
    case 'open':
      return { do: kind, by: chance.pick(AUTHORS), base, isDraft: chance.percent(25) || undefined, ...edit };
    case 'copy':
      return { do: kind, pull, base };
    case 'push':
      return { do: kind, pull, ...edit };
    case 'base':
      return { do: kind, pull, base: chance.pick(['main', 'release', 'stack']) };
    case 'settings':
      return { do: kind, reviews: drawSettings(chance) };
    case 'command':
      return { do: kind, text: chance.pick(COMMANDS), ...comment };
    case 'override': {
      const race = chance.pick([undefined, undefined, undefined, 'before', 'after'] as const);
      return { do: kind, form: chance.pick(['hash', 'no hash', 'finding', 'thread']), race, ...comment };
    }
    case 'threads':
      return { do: kind, pull, by: chance.pick(['bob', 'ada']) };
    case 'restart': {
      const node = chance.pick(['gate', 'desk', 'staff', staff === 'one' ? 'staff' : EXTRA_NODE]);
      return { do: kind, node, inMs: chance.whole(0, 2_000), downMs: chance.pick([3_000, 90_000]) };
    }
    case 'model': {
      const failure = chance.pick([undefined, undefined, undefined, 'refused', 'unavailable', 'nonsense'] as const);
      return { do: kind, failure, delayMs: chance.pick([0, 5_000, 40_000]) };
    }
    case 'rename':
    case 'expire':
    case 'rescue':
      return { do: kind };
    default:
      return { do: kind, pull };
  }
}

function drawSettings(chance: Chance): Settings {
  return {
    ...(chance.percent(12) && { enabled: false }),
    ...(chance.percent(35) && { branches: ['main'] }),
    ...(chance.percent(60) && { labels: [`!${LABEL}`] }),
    ...(chance.percent(20) && { authors: [`!${chance.pick(AUTHORS)}`] }),
    ...(chance.percent(50) && { drafts: false }),
    ...(chance.percent(35) && { paths: [chance.pick(['!tools/**', '!src/**'])] }),
    ...(chance.percent(25) && { pauseAfterCommits: chance.whole(1, 2) }),
  };
}

/** Returns the plan as TypeScript, for a regression test. */
export function formatPlan({ steps, ...rest }: Plan): string {
  const lines = steps.map((step) => `  ${JSON.stringify(step)},`);
  return [`${JSON.stringify(rest).slice(0, -1)},"steps":[`, ...lines, ']}'].join('\n');
}
