import { type Loss, usesModel } from './compare.ts';
import { type Outcome, type TaskEnd, VERIFIED } from './outcomes.ts';
import { CREDENTIALS, type GrowthNode, type Plan } from './plan.ts';

interface Case {
  readonly loss: Loss;
  readonly before: Outcome;
  readonly after: Outcome;
  readonly plan: Plan;
}

/** A general's task that another node does in the grown mesh. */
interface Move {
  readonly from: GrowthNode;
  readonly to: GrowthNode;
  readonly task: TaskEnd;
}

type Excuse = (each: Case, moves: readonly Move[]) => boolean;

/** Work that ended complete may end worse only for these reasons. */
const EVENT_EXCEPTIONS = {
  // Without a model, or without any credential, `done` only says that fixed rules have answered (W9).
  'the added node shows what fixed rules left undone': ({ loss, before, after, plan }) => {
    const isFirstCredential =
      after.item.work.is === 'pull' &&
      plan.added.credential !== 'none' &&
      plan.nodes.every(({ credential }) => credential === 'none');
    const isFirstModel = after.item.work.is === 'alert' && after.states.every((state) => state === 'partial');
    return (
      (loss.kind === 'event' || loss.kind === 'task') &&
      !usesModel(before) &&
      (isFirstCredential || (isFirstModel && loss.kind === 'event')) &&
      after.tasks.every(
        ({ general, end }) => general !== (loss.general ?? general) || (end !== 'dead' && end !== 'unfinished'),
      )
    );
  },
} as const satisfies Record<string, Excuse>;

/** The losses that the mesh cannot or must not prevent, as listed in docs/scheduling.md. */
const EXCEPTIONS = {
  ...EVENT_EXCEPTIONS,

  'no node has everything': ({ loss, plan }, moves) =>
    loss.kind === 'evidence' &&
    moves.some(({ from, to, task }) => {
      const hasBoth = (node: GrowthNode) => !outranks(from, node) && !outranks(to, node);
      const isForced = !listNodes(plan).some((node) => node.generals.includes(task.general) && hasBoth(node));
      return hasMore(from, to) && outranks(to, from) && isForced && task.end !== 'dead';
    }),

  'an alert about several clusters does not wait for tools': ({ loss, after: { item }, plan }, moves) => {
    const named = item.work.is === 'alert' && item.work.clusters.length > 1 ? item.work.clusters : [];
    const isTaken = ({ from, to }: Move) => from.name === plan.down && named.includes(to.cluster);
    return loss.kind === 'evidence' && moves.some(isTaken);
  },

  'an investigation replaces the ranking of an alert': ({ loss, after: { item, tasks } }) =>
    loss.kind === 'evidence' &&
    loss.general === 'priority' &&
    item.work.is === 'alert' &&
    tasks.some(({ general, end }) => general === 'triage' && end !== 'dead' && end !== 'unfinished'),

  'findings do not wait for a model': ({ loss, before, after, plan }) => {
    const isChecked = ({ evidence }: Outcome) => evidence.some(({ text }) => text === VERIFIED);
    const isLost = (loss.kind === 'blocked' || loss.text.endsWith(VERIFIED)) && isChecked(before) && !isChecked(after);
    const wasDown = before.publishers.some((name) => name === plan.down);
    return isLost && wasDown && listNodes(plan).some((node) => after.publishers.includes(node.name) && !node.model);
  },

  'the check requires a model for each reviewer': ({ loss, after, plan }) => {
    const thinking = listNodes(plan).filter(({ model }) => model);
    const isServed = (general: string) =>
      thinking.some((each) => each.credential !== 'none' && each.generals.includes(general));
    const isByRules = ({ general, end }: TaskEnd) => end === 'answered by fixed rules' && !isServed(general);
    return loss.kind === 'blocked' && thinking.length > 0 && after.tasks.some(isByRules);
  },
} as const satisfies Record<string, Excuse>;
export type Exception = keyof typeof EXCEPTIONS;

/** Nothing excuses a check that passes with less evidence. */
export function findException(each: Case): Exception | undefined {
  if (each.loss.kind === 'unfounded') return undefined;
  const moves = listMoves(each);
  const names = Object.keys(each.loss.kind === 'event' ? EVENT_EXCEPTIONS : EXCEPTIONS) as Exception[];
  return names.find((name) => EXCEPTIONS[name](each, moves));
}

function listMoves({ loss, before, after, plan }: Case): Move[] {
  const findNode = (name: string | undefined) => listNodes(plan).find((each) => each.name === name);
  const concerned = after.tasks.filter(({ general }) => general === (loss.general ?? general));
  return concerned.flatMap((task) =>
    before.tasks.flatMap(({ general, worker }) => {
      const [from, to] = [findNode(worker), findNode(task.worker)];
      return general === task.general && from && to && from !== to ? [{ from, to, task }] : [];
    }),
  );
}

function listNodes({ nodes, added }: Plan): readonly GrowthNode[] {
  return [...nodes, added];
}

function hasMore(a: GrowthNode, b: GrowthNode): boolean {
  return outranks(a, b) || (a.sandbox && !b.sandbox);
}

/** True if `a` has more access to the forge, or a model that `b` lacks. Each of two nodes may outrank the other. */
function outranks(a: GrowthNode, b: GrowthNode): boolean {
  return CREDENTIALS.indexOf(a.credential) > CREDENTIALS.indexOf(b.credential) || (a.model && !b.model);
}
