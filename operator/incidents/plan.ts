import { findAlertRepository } from '#agents/investigate/alert-repository.ts';
import { hasOpenInvestigation } from '#agents/investigate/diagnosis.ts';
import type { CurrentDiagnoses } from '#agents/investigate/incidents/diagnoses.ts';
import type { Incident } from '#agents/investigate/incidents/incident.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import type { NodeCard } from '#protocols/presence.ts';
import {
  FORGE_COMMAND_TYPE,
  type ForgeCommand,
  parseForgeCommand,
  parseOpened,
  THREAD_COMMANDS,
  type ThreadCommand,
} from '#protocols/work/thread-command.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import { canRunCommand, chooseIssueRepository } from '#roles/policy/thread-commands.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { type DirectoryParts, loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import { findUrgentEvent } from './line.ts';

export function refuse(problem: string, fix: string): MeshError {
  return new MeshError('command-refused', { problem, fix });
}

/** Returns the commands that would do something for an incident now. */
export async function listCommands(
  incident: Incident,
  self: NodeCard,
  parts: DirectoryParts & EventHistoryParts,
): Promise<ThreadCommand[]> {
  const alert = findUrgentEvent(incident, parts);
  if (alert === undefined || !isFiringAlert(alert)) return [];
  const sent = await Array.fromAsync(
    incident.sequels.filter(({ type }) => type === FORGE_COMMAND_TYPE),
    ({ eventId }) => loadEventHistory(eventId, parts),
  );
  const spent = sent.flatMap(({ event, settled, tasks }) => {
    const hasWorked = settled === undefined || tasks.some(({ done }) => done && parseOpened(done.result));
    return (hasWorked && event && parseForgeCommand(event)) || [];
  });
  const effects = incident.investigations.flatMap(({ tasks }) => tasks.flatMap((task) => task.effects));
  const hasIssue =
    spent.some(({ name }) => name === 'issue') || effects.some(({ kind, done }) => kind === 'issue' && done);
  const isOpen = async (name: ThreadCommand) => {
    if (name === 'investigate') return checkInvestigate(incident, alert, parts.runtime.wall()) === undefined;
    const plan = name === 'issue' && hasIssue ? undefined : await planForgeCommand(name, incident, self, parts);
    if (plan === undefined || plan instanceof MeshError) return false;
    // A later diagnosis may have another suspect.
    return !spent.some((each) => each.name === name && each.eventId === plan.command.eventId);
  };
  const names = await Array.fromAsync(THREAD_COMMANDS, async (name) => ((await isOpen(name)) ? [name] : []));
  return names.flat();
}

/** Returns why an alert is not investigated again now. A person need not wait for one that is scheduled for later. */
export function checkInvestigate({ investigations }: Incident, alert: MeshEvent, now: number): MeshError | undefined {
  const isPending = investigations
    .filter(
      ({ notificationId, distribution }) => notificationId === alert.id && (distribution?.alert?.startsAt ?? 0) <= now,
    )
    .some((each) => each.distribution === undefined || hasOpenInvestigation(each));
  return isPending ? refuse('an investigation of this alert is already pending', 'Wait for its diagnosis.') : undefined;
}

/** Returns what a command would act on, and the generals of the nodes that can run it, once for each node. */
export async function planForgeCommand(
  name: ForgeCommand['name'],
  incident: CurrentDiagnoses,
  self: NodeCard,
  parts: DirectoryParts,
): Promise<{ readonly command: ForgeCommand; readonly generals: readonly string[] } | MeshError> {
  const latest = incident.diagnoses.find(({ isInterim }) => !isInterim);
  if (latest === undefined) return refuse('this incident has no diagnosis yet', 'Wait for one, or use `investigate`.');
  const diagnosis = name === 'issue' ? latest : incident.suspect;
  const event = diagnosis?.investigation.event;
  if (diagnosis === undefined || event === undefined) {
    const isUnconfirmed = latest.result.change?.verdict === 'unconfirmed';
    const problem = isUnconfirmed ? 'the suspect change is unconfirmed' : 'no diagnosis names a suspect change';
    return refuse(problem, 'If you know the cause, revert it on the forge.');
  }
  const { slot, result } = diagnosis;
  const suspect = result.change?.suspect?.repository;
  const named = findAlertRepository(event, { self, roster: parts.roster });
  const able = (await loadCards(self.org, parts)).flatMap((card) => {
    const repository = name === 'revert' ? suspect : chooseIssueRepository(card.alertIssues, named);
    if (repository === undefined || !canRunCommand(card, { name, repository })) return [];
    // Only a built-in general is sure to exist when the task starts.
    return card.generals.flatMap((general) => (findGeneralKind(general.name) ? { ...general, repository } : []));
  });
  // Every aggregator must choose the same repository, whatever the order of its cards.
  const [repository] = able.some((each) => each.repository === named)
    ? [named]
    : able.map((each) => each.repository).sort();
  if (repository !== undefined) {
    const generals = able.flatMap((each) => (each.repository === repository ? each.name : []));
    return { command: { name, repository, eventId: event.id, slot }, generals };
  }
  const where = 'on an up-to-date node with generals and a forge credential';
  return name === 'revert'
    ? refuse(
        `no node may open a pull request in ${suspect}`,
        `Set effects.pullRequests to "on", and list the repository in alerts.repositories, ${where}.`,
      )
    : refuse(
        'no node may open an issue for this alert',
        `Set effects.issues to "on" and alerts.issues.fallback to a repository, ${where}. alerts.issues.repositories applies only if the alert has the label repository.`,
      );
}

/** Returns the org's nodes, which may be down, without their disabled generals. */
async function loadCards(org: string, parts: DirectoryParts): Promise<NodeCard[]> {
  const { members, cards, isDisabled } = await loadDirectoryFacts(org, parts);
  const newest = new Map([...cards, ...members.map(({ presence }) => presence.card)].map((card) => [card.peer, card]));
  return [...newest.values()]
    .filter((card) => card.org === org)
    .map((card) => ({ ...card, generals: card.generals.filter((each) => !isDisabled(card.cluster, each.name)) }));
}
