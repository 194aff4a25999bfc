import { computeDigest, type TaskId } from '#protocols/ids.ts';
import { buildQuestionId } from '#protocols/work/question.ts';
import { mayUseNodeTools } from '#roles/policy/allowed-tools.ts';
import { describeAbsence, resolveAddress } from '#roles/policy/asking/addressing.ts';
import { type Addressee, canRouteQuestions, formatAddressee, listAddressees } from '#roles/policy/asking/directory.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { loadAskedRecords, loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { computeSpent } from '../../../runtime/loop/budget.ts';
import type { Transcript } from '../../../runtime/loop/transcript.ts';
import type { AskArguments } from '../../../runtime/tools/ask-general.ts';
import type { Child, Round } from './round.ts';

/** Limit of questions per task, across all executions. A question counts once per cluster. */
export const MAX_CHILDREN = 12;
/** Share of a task's remaining tokens and time that its children get. The rest is for its own answer. */
const CHILD_SHARE = 0.5;
/** With less, a general cannot even read its prompt and answer. */
const MIN_CHILD_TOKENS = 8_000;
const MIN_CHILD_MS = 10_000;

export interface Asking {
  readonly task: TaskId;
  readonly roster: Pick<Roster, 'members'>;
  /** The distinct questions of the turn, by the position of their call. */
  readonly calls: ReadonlyMap<number, AskArguments>;
}

/** Decides who gets the questions of a turn, with how many tokens and until when. Earlier calls go first. */
export async function planRound(asking: Asking, transcript: Transcript, step: StepContext): Promise<Round> {
  const { task, roster, calls } = asking;
  const { manifest, parts } = step;
  const facts = await loadDirectoryFacts(parts.self.org, { ...parts, roster });
  const directory = listAddressees(facts);
  const now = parts.runtime.wall();
  const ms = CHILD_SHARE * (transcript.began + manifest.budget.seconds * 1_000 - now);
  const tokens = CHILD_SHARE * (manifest.budget.tokens - computeSpent(transcript, manifest.budget).tokens);
  const before = (await loadAskedRecords(task, parts)).length;
  const admitted: Addressee[] = [];
  const countPaid = () => admitted.filter(({ partner }) => partner === undefined).length;
  const findLimit = ({ partner }: Addressee): string | undefined => {
    if (!canRouteQuestions(facts)) return 'no live orchestrator supports questions';
    if (partner !== undefined && mayUseNodeTools(step.task.event))
      return 'data from the tools of this node must not leave the org';
    if (before + admitted.length >= MAX_CHILDREN) return `the limit of ${MAX_CHILDREN} questions per task is reached`;
    if (ms < MIN_CHILD_MS) return 'you have too little time left';
    return partner === undefined && tokens / (countPaid() + 1) < MIN_CHILD_TOKENS
      ? 'you have too few tokens left'
      : undefined;
  };
  const asker = { general: step.task.general.name, cluster: parts.self.cluster, isGeneral: true };
  const planned = [...calls].map(([index, args]) => {
    const { question } = args;
    const resolved = resolveAddress(toAddress(args), asker, directory);
    if ('problem' in resolved) return { index, question, asked: [], problems: [resolved.problem] };
    const problems = resolved.absent.map(describeAbsence);
    const asked = resolved.asked.filter((each) => {
      const limit = findLimit(each);
      if (limit === undefined) admitted.push(each);
      else problems.push(`${formatAddressee(each)} was not asked, because ${limit}`);
      return limit === undefined;
    });
    return { index, question, asked, problems };
  });
  // Two executions on both sides of a partition may ask different things in one turn, and each needs its own answer.
  const toChild = (call: string, { general, cluster, partner }: Addressee): Child => ({
    id: buildQuestionId(computeDigest([task.eventId, task.slot, call, general, cluster ?? ''], 24)),
    general,
    ...(cluster !== undefined && { cluster, tokens: Math.floor(tokens / countPaid()) }),
    partner,
  });
  return {
    deadline: Math.max(0, Math.floor(now + ms)),
    calls: planned.map(({ asked, ...call }) => ({
      ...call,
      children: asked.map((each) => toChild(`${transcript.turns} ${call.index} ${call.question}`, each)),
    })),
  };
}

function toAddress({ general, specialisation, cluster, partner }: AskArguments) {
  return {
    general: general || undefined,
    specialisation: specialisation || undefined,
    cluster: cluster || undefined,
    partner: partner || undefined,
  };
}
