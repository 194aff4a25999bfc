import { listEvents } from '../../../operator/events/list.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { toDisplayState } from '../../../protocols/work/incomplete.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { REVIEW_CHECK } from '../../../protocols/work/review-state.ts';
import { REMARKS_JUDGED } from '../../../protocols/work/verdicts.ts';
import type { TeamGitHub } from '../month/github.ts';
import type { OfficeMesh } from '../month/office.ts';
import { BOT } from '../month/payloads.ts';
import { isGreen } from '../reconciliation/facts.ts';
import type { Answered } from './model.ts';
import type { Work } from './plan.ts';

/** One piece of work, or the command on it. */
export interface Item {
  /** The same in both runs. */
  readonly name: string;
  readonly work: Work;
  /** Undefined if the mesh rejected a question. */
  readonly subject: string | undefined;
  /** Of an issue or a pull request. */
  readonly number?: number;
  /** Id of the comment with the command. */
  readonly comment?: string;
}

/** From the worst to the best. */
export const ENDS = ['unfinished', 'dead', 'not done', 'answered by fixed rules', 'partial', 'complete'] as const;
type End = (typeof ENDS)[number];

export interface TaskEnd {
  /** For a command, which any of several generals may answer, `command`. */
  readonly general: string;
  readonly end: End;
  /** Names of the node that did the task, and of the orchestrator that placed it. */
  readonly worker?: string;
  readonly owner?: string;
}

/** What a general was shown, or what people see on the forge. */
export interface Evidence {
  readonly text: string;
  readonly general?: string;
}

export interface Outcome {
  readonly item: Item;
  /** The states of its events, as `mindmesh events` shows them. */
  readonly states: readonly string[];
  readonly tasks: readonly TaskEnd[];
  readonly evidence: readonly Evidence[];
  /** The check `mindmesh` of a pull request. */
  readonly check?: { readonly isGreen: boolean; readonly title: string };
  /** Names of the nodes that took up the check of its findings. */
  readonly publishers: readonly string[];
}

const MAX_EVENTS = 200;

export const READ_DIFF = 'read the diff';
export const IN_SANDBOX = 'worked in a sandbox';
export const VERIFIED = 'a model checked the findings';

/** Reads the results, the prompts and the forge. Only the states come from a view of the product. */
export async function observe(
  items: readonly Item[],
  mesh: OfficeMesh,
  answered: readonly Answered[],
): Promise<Map<string, Outcome>> {
  const { replica } = mesh.nodeOf('gate');
  const { items: lines } = await mesh.during(
    listEvents({ limit: MAX_EVENTS }, { journal: replica, tables: replica.tables }),
  );
  const events = mesh.records.flatMap((each) => (each.type === 'event' ? [each.event] : []));
  const findItem = ({ subject, data }: MeshEvent) =>
    items.find((each) => each.subject === subject && each.comment === String(data.comment?.id)) ??
    items.find((each) => each.subject === subject);
  return new Map(
    items.map((item) => {
      const ids = new Set<unknown>(events.filter((each) => findItem(each) === item).map(({ id }) => id));
      const records = mesh.records.filter((each) => 'eventId' in each && ids.has(each.eventId));
      const prompts = answered.filter(({ eventId }) => ids.has(eventId));
      const evidence = [...prompts.flatMap((each) => describePrompt(each, item)), ...describeForge(item, mesh.github)];
      const publishing = mesh.records.filter(
        (each) => each.type === 'action' && each.actionType === REMARKS_JUDGED && each.conversationId === item.subject,
      );
      const outcome = {
        item,
        states: lines
          .filter(({ eventId }) => ids.has(eventId))
          .map(({ state, incomplete }) => toDisplayState(state, incomplete)),
        tasks: listTasks(item, records, mesh),
        evidence: [...new Map(evidence.map((each) => [each.text, each])).values()],
        check: findCheck(item, mesh.github),
        publishers: [...new Set(publishing.flatMap((each) => mesh.writerOf(each) ?? []))],
      };
      return [item.name, outcome];
    }),
  );
}

function nameGeneral(general: string, { comment }: Item): string {
  return comment === undefined ? general.replace(/-general$/, '') : 'command';
}

function listTasks(item: Item, records: readonly MeshRecord[], mesh: OfficeMesh): TaskEnd[] {
  const decisions = records.filter((each) => each.type === 'distribution');
  const latest = new Map(decisions.map((each) => [each.eventId, each]));
  return [...latest.values()].flatMap(({ eventId, slots, waiting }) => [
    ...waiting.map(({ general }): TaskEnd => ({ general: nameGeneral(general, item), end: 'unfinished' })),
    ...slots.flatMap(({ slot, general }): TaskEnd[] => {
      const own = records.filter((each) => 'slot' in each && each.eventId === eventId && each.slot === slot);
      const done = own.find((each) => each.type === 'done');
      if (done === undefined && own.some(({ type }) => type === 'superseded')) return [];
      const last = done ?? own.findLast(({ type }) => type === 'accepted');
      const first = decisions.find((each) => each.eventId === eventId && each.slots.some((plan) => plan.slot === slot));
      const end = done ? grade(done.result) : own.some(({ type }) => type === 'dead') ? 'dead' : 'unfinished';
      const [worker, owner] = [last, first].map((record) => record && mesh.writerOf(record));
      return [{ general: nameGeneral(general, item), end, worker, owner }];
    }),
  ]);
}

function grade({ incomplete, degraded }: Result): End {
  if (incomplete !== undefined) return incomplete.state === 'partial' ? 'partial' : 'not done';
  return degraded === undefined ? 'complete' : 'answered by fixed rules';
}

function describePrompt({ form, hasDiff, cluster, ...prompt }: Answered, item: Item): Evidence[] {
  if (form === 'verdicts') return [{ text: VERIFIED }];
  const general = nameGeneral(prompt.general, item);
  const deeds = [
    form === 'proof' ? IN_SANDBOX : 'asked a model',
    ...(hasDiff ? [READ_DIFF] : []),
    ...(cluster === undefined ? [] : describeSight(cluster, item.work)),
  ];
  return deeds.map((deed) => ({ general, text: `${general} ${deed}` }));
}

/** Any cluster answers a question that names none, but only a named one is evidence for its alert. */
function describeSight(cluster: string, work: Work): string[] {
  const named = 'clusters' in work ? work.clusters : [];
  if (named.length === 0 && work.is === 'question') return ['saw a cluster'];
  return named.length === 0 || named.includes('all') || named.includes(cluster) ? [`saw ${cluster}`] : [];
}

function describeForge({ number, comment, work }: Item, github: TeamGitHub): Evidence[] {
  if (number === undefined) return [];
  const comments = github.comments.filter((each) => each.number === number && each.by === BOT);
  if (comment !== undefined)
    return comments.some(({ id }) => Number(id) > Number(comment)) ? [{ text: 'has a reply' }] : [];
  const { labels, head } = github.stateOf(number);
  const checks = new Map(github.checks.filter(({ sha }) => sha === head).map((each) => [each.name, each]));
  const texts = [...comments, ...github.lineComments.filter((each) => each.number === number)];
  return [
    ...labels.map((label) => ({
      text: `has the label ${label}`,
      general: label === 'bug' ? 'triage' : 'product-owner',
    })),
    ...(work.is === 'issue' && comments.length > 0 ? [{ text: 'has a comment', general: 'product-owner' }] : []),
    ...(work.is === 'pull' && work.change === 'flaw' && texts.some(({ body }) => body.includes('Flaw '))
      ? [{ text: 'shows the flaw' }]
      : []),
    ...[...checks.values()]
      .filter(({ name, unfinished }) => name !== REVIEW_CHECK && unfinished === undefined)
      .map(({ name }) => ({ text: `has the check ${name}`, general: name.replace(/-general$/, '') })),
  ];
}

function findCheck({ work, number, comment }: Item, github: TeamGitHub): Outcome['check'] {
  if (work.is !== 'pull' || number === undefined || comment !== undefined) return undefined;
  const check = github.checks.findLast(({ name, sha }) => name === REVIEW_CHECK && sha === github.stateOf(number).head);
  return check && { isGreen: isGreen(check), title: check.title };
}
