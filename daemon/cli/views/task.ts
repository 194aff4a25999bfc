import type { EffectView, TaskView } from '../../../protocols/api/operator.ts';
import type { RunLine } from '../../../protocols/api/run.ts';
import { causeText, shownState, unreadText } from '../../../protocols/incomplete.ts';
import type { Finding, LentBy, Result } from '../../../protocols/result.ts';
import { clean } from '../output/clean.ts';
import { indent, narrower } from '../output/indent.ts';
import type { Paint } from '../output/paint.ts';
import type { Display } from '../output/rendering.ts';
import { clock, plural, shortDuration, shortPeer, took } from '../output/words.ts';
import { hanging, wrap } from '../output/wrap.ts';
import { candidateTable, nodeName } from './candidates.ts';

/** Width for texts of generals, if there is no window. */
const WIDTH = 100;

type Names = Readonly<Record<string, string>>;

/** Renders one slot of an event: the candidates, the attempts and the result. */
export function taskPart(task: TaskView, names: Names, display: Display): string {
  const why = [task.rule && `rule ${task.rule}`, task.strategy, task.priority].filter(Boolean).join(', ');
  const state = shownState(task.state, task.result?.incomplete?.state);
  const head = `${display.paint.bold(clean(task.slot))} ${paintState(state, display.paint)(clean(state))}`;
  const lines = [
    ...workLines(task, names, display.paint),
    ...offerLines(task, names, display),
    ...(task.run === undefined ? [] : [runLine(task.run, display)]),
    ...(task.effects ?? []).map((effect) => effectLine(effect, names)),
    ...(task.handedBack ?? []).map((peer) => `handed back by ${nodeName(peer, names)}`),
    ...(task.round === undefined
      ? []
      : [`retried ${task.round === 1 ? 'once' : `${task.round} times`} by an operator`]),
    ...(task.supersededBy === undefined ? [] : [`superseded by the newer event ${clean(task.supersededBy)}`]),
    ...(task.dead === undefined ? [] : [`${display.paint.red('dead letter')}: ${clean(task.dead)}`]),
    ...awaitsLines(task, display.paint),
    ...outlookLines(task, display),
    ...(task.result === undefined ? [] : resultLines(task.result, display)),
  ];
  const body = [candidateTable(task.candidates, names, narrower(display)), ...lines.map((line) => `${line}\n`)].join(
    '',
  );
  return `${head}${why === '' ? '' : ` (${clean(why)})`}\n${indent(body)}`;
}

/** One line for the common case: the node that accepted the task did it at the first attempt. */
function workLines({ acceptedBy, attempts }: TaskView, names: Names, paint: Paint): string[] {
  const [only, ...others] = attempts;
  if (only !== undefined && others.length === 0 && only.by === acceptedBy && only.error === undefined) {
    return [`accepted and started by ${nodeName(only.by, names)}`];
  }
  const accepted = acceptedBy === undefined ? [] : [`accepted by ${nodeName(acceptedBy, names)}`];
  return [...accepted, ...attempts.map((attempt) => attemptLine(attempt, names, paint))];
}

function attemptLine({ number, by, error }: TaskView['attempts'][number], names: Names, paint: Paint): string {
  const outcome = error === undefined ? '' : `: ${paint.red('failed')}, ${clean(error)}`;
  return `attempt ${number} on ${nodeName(by, names)}${outcome}`;
}

/** Without the reason of a failure, which the attempt shows. */
function runLine({ run, phase, branches, cluster, attempt, since }: RunLine, { now, paint }: Display): string {
  const place = `in ${clean(cluster)} on ${clean(branches.join(', '))}`;
  const again = attempt === 1 ? '' : `, attempt ${attempt}`;
  return `coding agent ${run} ${paint.bold(phase)} ${place}, for ${shortDuration(Math.max(0, now - since))}${again}`;
}

function awaitsLines({ awaits }: TaskView, { yellow }: Paint): string[] {
  if (awaits === undefined) return [];
  const { org, subject = '', textHash = '' } = awaits;
  const whom = org === undefined ? 'an approval' : `approval by ${org}`;
  const how = org === undefined ? `: \`mindmesh approvals approve ${subject} ${textHash.slice(0, 12)}\`` : '';
  return [`${yellow('waiting')} for ${clean(`${whom}${how}`)}`];
}

/** When the task continues, and what a person can do before. */
function outlookLines({ putOffUntil = 0, waitsFor, fix }: TaskView, { now, paint, width = WIDTH }: Display): string[] {
  const until = `until ${clock(putOffUntil)}; \`mindmesh dlq retry\` resumes it at once`;
  const putOff = putOffUntil > now ? [`${paint.yellow('postponed')} ${until}`] : [];
  const cause = waitsFor?.service === undefined ? 'for its general to recover' : `for ${waitsFor.service}`;
  const waits = waitsFor && `${paint.yellow('waiting')} ${clean(cause)}, next retry at ${clock(waitsFor.until)}`;
  const rest = waits === undefined ? putOff : [...putOff, waits];
  return fix === undefined ? rest : [...rest, ...hanging('fix: ', 5, clean(fix), Math.max(40, width - 2))];
}

/** Renders an effect: `comment on acme/app#7: https://… by prod-1, 1 duplicate removed`. */
export function effectLine({ kind, target, intended, ref, doneBy, removed }: EffectView, names: Names): string {
  const head = `${clean(kind)} on ${clean(placeOf(target))}`;
  const last = intended.at(-1);
  if (ref === undefined) return `${head}: planned${last ? ` by ${nodeName(last.by, names)}` : ''}, not confirmed yet`;
  const by = doneBy === undefined ? '' : ` by ${nodeName(doneBy, names)}`;
  return `${head}: ${clean(ref.url ?? ref.id)}${by}${removed === 0 ? '' : `, ${plural(removed, 'duplicate')} removed`}`;
}

function placeOf(target: EffectView['target']): string {
  const { repository, number } = target;
  return repository !== undefined && number !== undefined ? `${repository}#${number}` : Object.values(target).join(' ');
}

/** Offers matter until a node accepts the task; later only `-o wide` shows them. */
function offerLines({ offers, acceptedBy }: TaskView, names: Names, { wide, now }: Display): string[] {
  if (acceptedBy !== undefined && !wide) return [];
  return offers.map(
    ({ to, at, answer }) =>
      `offered to ${nodeName(to, names)} ${shortDuration(Math.max(0, now - at))} ago: ${clean(answer)}`,
  );
}

function resultLines(result: Result, display: Display): string[] {
  const { answer, lentBy } = result;
  const usage = lentBy?.usage ?? result.usage;
  const width = Math.max(40, (display.width ?? WIDTH) - 2);
  const model = `model ${result.model ?? ''}`.trim();
  const agent = result.agent && `the coding agent ${result.agent}${result.model === undefined ? '' : `, ${model},`}`;
  const engine = agent ?? (result.engine === 'model' ? model : result.engine);
  const cost = [
    `in ${took(result.durationMs)}`,
    ...(usage.promptTokens + usage.completionTokens === 0
      ? []
      : [`${usage.promptTokens}+${usage.completionTokens} tokens`]),
    ...(usage.costUsd === 0 ? [] : [`$${usage.costUsd.toFixed(4)}`]),
  ].join(', ');
  return [
    `answered by ${clean(lentBy === undefined ? engine : `${engine} at ${lentBy.org}`)} ${cost}${result.degraded === undefined ? '' : ` (${clean(result.degraded)})`}`,
    ...(lentBy === undefined ? [] : lentLines(lentBy, width)),
    ...incompleteLines(result, width),
    ...(result.notes ?? []).flatMap((note) => hanging(`${display.paint.yellow('note')} `, 5, clean(note), width)),
    ...wrap(clean(answer.summary), width),
    ...answer.findings.flatMap((finding) => findingLines(finding, display.paint, width)),
    ...(answer.omitted === undefined ? [] : [`${plural(answer.omitted, 'less severe finding')} left out`]),
    ...answer.recommendations.flatMap((text) => hanging('→ ', 2, clean(text), width)),
    ...(display.wide
      ? [`confidence ${Math.round(answer.confidence * 100)}%, ${plural(answer.findings.length, 'finding')}`]
      : []),
  ];
}

/** What a result lacks and why, and which files needed no reading. */
function incompleteLines({ incomplete, skipped, review }: Result, width: number): string[] {
  const left = skipped === undefined ? [] : [`skipped as generated, vendored or binary: ${skipped.join(', ')}`];
  if (incomplete === undefined) return left.flatMap((line) => hanging('', 2, clean(line), width));
  const { state, problem, retryAt } = incomplete;
  const unread = unreadText(incomplete);
  const givenUp =
    review === undefined
      ? []
      : ['no more retries: comment `/mindmesh review` on the pull request to request another review'];
  return [
    `${shownState('done', state)}, because ${causeText(incomplete)}${problem === undefined ? '' : ` (${problem})`}`,
    ...(unread === '' ? [] : [`not fully read: ${unread}`]),
    ...(retryAt === undefined ? givenUp : [`retry by ${clock(retryAt)}, unless a newer commit replaces it`]),
    ...left,
  ].flatMap((line) => hanging('', 2, clean(line), width));
}

/** Says how the event got to another org, and how its operators find it. The cost in the line above is theirs. */
function lentLines({ org, peer, rule, task, run }: LentBy, width: number): string[] {
  const signer = `signed by the node ${shortPeer(peer)} of ${org}`;
  const text = `shared by the rule ${rule}, ${signer}; \`mindmesh explain ${task}\` shows it at ${org}`;
  const patch = run && `its patch: \`mindmesh runs output --patch ${run} | git apply\``;
  return [...wrap(clean(text), width), ...(patch === undefined ? [] : [clean(patch)])];
}

function findingLines({ severity, title, detail, where, line }: Finding, paint: Paint, width: number): string[] {
  const colour =
    severity === 'critical' || severity === 'high' ? paint.red : severity === 'medium' ? paint.yellow : paint.dim;
  const mark = severity.padEnd('critical '.length);
  const place = where === undefined ? '' : ` [${clean(where)}${line === undefined ? '' : `:${line}`}]`;
  return hanging(colour(mark), mark.length, `${clean(title)}${place}: ${clean(detail)}`, width);
}

function paintState(state: string, paint: Paint): (text: string) => string {
  if (state === 'done' || state === 'superseded') return paint.green;
  return state === 'dead' || state === 'failed' || state === 'not done' ? paint.red : paint.yellow;
}
