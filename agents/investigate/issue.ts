import { runWithTimeout } from '#lib/timeout.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { DAY_MS } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Result } from '#protocols/work/result.ts';
import { isRequestedInvestigation, type Opened } from '#protocols/work/thread-command.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { isPrivateRepository } from '#roles/policy/allowed-tools.ts';
import { shutdownError } from '#roles/policy/failure.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { chooseIssueRepository } from '#roles/policy/thread-commands.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { ForgeIssue } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../context/gate/forge-methods.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { READY_LABEL } from '../develop/tables/development-rule.ts';
import { nameNextIssue } from '../repository/issues/chain.ts';
import { findIssue } from '../repository/issues/find-issue.ts';
import { hasFindingAtLeast } from '../runtime/outputs/output.ts';
import { findAlertRepository } from './alert-repository.ts';
import { findEarlierIssue } from './earlier-alerts.ts';
import { formatIssue } from './issue-text.ts';
import type { InvestigatorParts } from './parts.ts';

/** On-call engineers are waiting, so a forge outage must not delay the answer. */
const ISSUE_TIMEOUT_MS = 30_000;
/** An issue that is no longer in the records is found if it was updated within this time. */
const SEARCH_WINDOW_MS = 30 * DAY_MS;
/** How many closed issues of a group are skipped in the search for its open one. */
const MAX_CLOSED_ISSUES = 10;

/** A message for people, and the open issue or pull request that it names. */
export interface IssueOutcome {
  readonly text: string;
  readonly opened?: Opened;
}

interface IssueScope {
  readonly repository: string;
  readonly step: StepContext;
  readonly assignment: NonNullable<TaskContext['assignment']>;
  readonly effects: EffectService;
  readonly forge: SealedForge;
  readonly signal: AbortSignal;
}

/**
 * Opens an issue about an investigation, unless its group has an open one for that alert name.
 * @returns a message about the outcome; undefined if neither the settings nor the answer require an issue
 */
export async function openAlertIssue(
  analysis: Analysis,
  step: StepContext<InvestigatorParts>,
): Promise<string | undefined> {
  const { task, parts } = step;
  const { effects, forge, runtime } = parts;
  const { assignment } = task;
  const repository = chooseRepository(task.event, parts);
  const isWorthIt = getAnswerer(analysis).judges && hasFindingAtLeast(analysis, 'medium');
  if (repository === undefined || assignment === undefined || !isWorthIt) return undefined;
  // A channel may allow `investigate` without allowing `issue`.
  if (isRequestedInvestigation(task.event.id)) return undefined;
  if (forge === undefined || effects?.serves('issue') !== true)
    return `No issue was opened in ${repository}. Set effects.issues to "on" in the configuration of ${parts.self.name}.`;
  const limits = { ms: ISSUE_TIMEOUT_MS, signal: task.signal };
  try {
    const open = (signal: AbortSignal) =>
      ensureIssue(analysis, { repository, step, assignment, effects, forge, signal });
    return (await runWithTimeout(open, limits, runtime)).text;
  } catch (error) {
    if (task.signal.aborted) throw shutdownError();
    runtime.log.warn(
      { eventId: task.event.id, repository, problem: errorMessage(error) },
      'cannot open an issue; run `mindmesh incident issue EVENT` to retry',
    );
    return `Cannot confirm that an issue was opened in ${repository}. Run \`mindmesh incident issue ${task.event.id}\` to retry. Cause: ${errorMessage(error)}`;
  }
}

/** Opens the same issue for the command `issue`, whatever the severity of the findings. */
export async function openRequestedIssue(result: Result, step: StepContext<InvestigatorParts>): Promise<IssueOutcome> {
  const { effects, forge, self } = step.parts;
  const { event, assignment, signal } = step.task;
  const repository = chooseRepository(event, step.parts);
  if (repository === undefined || assignment === undefined || forge === undefined || effects === undefined)
    return { text: `No issue was opened. Add the alert’s repository to alerts.issues on ${self.name}.` };
  return ensureIssue(result, { repository, step, assignment, effects, forge, signal });
}

function chooseRepository(event: MeshEvent, parts: InvestigatorParts): string | undefined {
  return chooseIssueRepository(parts.alerts.issues, findAlertRepository(event, parts));
}

async function ensureIssue(analysis: Analysis, scope: IssueScope): Promise<IssueOutcome> {
  const { repository, step, forge, signal } = scope;
  // Applies even without tools, because the labels and texts of an alert come from metrics.
  if (!(await isPrivateRepository(forge, repository, signal)))
    return {
      text: `No issue was opened in ${repository}: the repository is public or inaccessible. Set a private repository in alerts.issues.`,
    };
  let number = await findEarlierIssue(step.task.event, repository, step.parts);
  let issue = number === undefined ? undefined : await findIssue(forge, { repository, number }, signal);
  for (let passed = 0; ; passed++) {
    if (issue?.state === 'open')
      return {
        text: `Issue: ${issue.url}${await explainApproval(issue, scope)}`,
        opened: { url: issue.url, number: issue.number },
      };
    if (issue?.isDiscarded === true) return { text: `No new issue: ${issue.url} was closed as not planned.` };
    if (passed > MAX_CLOSED_ISSUES)
      return {
        text: `No issue was opened in ${repository}: this alert has too many closed issues. Open one manually.`,
      };
    number = await createIssue(analysis, number, scope);
    issue = await forge.issue({ repository, number }, signal);
  }
}

async function createIssue(analysis: Analysis, previous: number | undefined, scope: IssueScope): Promise<number> {
  const { repository, step, assignment, effects, signal } = scope;
  const { event } = step.task;
  // The subject has the alert's name only if the sender groups by it.
  const alertName = event.data.alert?.name;
  const suffix = event.subject.includes(`/${alertName}/`) ? '' : ` for ${alertName}`;
  const link = nameNextIssue({ subject: event.subject, topic: repository, suffix }, previous);
  const target = { repository, since: new Date(Date.parse(event.time) - SEARCH_WINDOW_MS).toISOString() };
  const effect = { ...link, target, body: formatIssue(analysis, repository, step) };
  const { ref } = await effects.perform({ ...assignment, ...effect, kind: 'issue', hops: event.hops + 1 }, signal);
  return Number(ref.id);
}

/**
 * Posts the approval command as a comment, because a text cannot contain its own hash. Only a person sets the label: if
 * no approval is required, the label alone would start development from a model's text.
 * @returns the instruction, if this node cannot comment
 */
async function explainApproval(issue: ForgeIssue, scope: IssueScope): Promise<string> {
  const { repository, step, assignment, effects, signal } = scope;
  const { event } = step.task;
  const { number, labels, locked } = issue;
  if (labels.includes(READY_LABEL) || locked === true) return '';
  const body = `To have the developer agent implement this, add the label \`${READY_LABEL}\` and comment \`/mindmesh ok ${issueTextHash(issue)}\`.`;
  if (!effects.serves('comment') || step.manifest.approval.includes('comment')) return ` ${body}`;
  const name = `approval ${repository} ${number}`;
  const effect = { name, key: sharedKey(event.subject, name), target: { repository, number }, body };
  await effects.perform({ ...assignment, ...effect, kind: 'comment', hops: event.hops + 1 }, signal);
  return '';
}
