import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import {
  isCodeTool,
  isNodeTool,
  isSubjectTool,
  type Manifest,
  type ToolName,
  withImpliedTools,
} from '#protocols/manifest.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import type { ReviewNote } from '#protocols/work/result.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { allowedTools, mayUseNodeTools, TOOL_ACCESS } from '#roles/policy/allowed-tools.ts';
import { getEventAuthor, WRITER_ASSOCIATION } from '#roles/policy/trust.ts';
import type { ForgePullRequest, IssueRef } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { isApprovedWork, resolveTrust } from '#roles/replica/tables/developed-pulls.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { resolveManifest } from '../prompts/manifests.ts';
import type { ChangeAtHead } from '../settings/added-exclusions.ts';
import { loadSettingsWithProblems } from '../settings/repository-settings.ts';
import type { AgentParts } from './agent-parts.ts';
import { isTrustedAuthor } from './author-trust.ts';
import { listMarkExemptions, listNamingPatterns } from './named-paths.ts';
import { openGate } from './open-gate.ts';
import { locateEvent, type ToolContext, toIssueRef } from './tool-context.ts';

/** What all steps of one workflow share; rebuilt from the event for each step. */
export interface StepContext<P extends AgentParts = AgentParts> {
  readonly task: TaskContext;
  readonly manifest: Manifest;
  /** Trust level of the person behind the event. */
  readonly trust: Trust;
  readonly toolContext: ToolContext;
  /** Tools that the event's trust level, the manifest and the node allow. */
  readonly allowed: readonly ToolName[];
  readonly parts: P;
}

export function createStepContext<P extends AgentParts>(context: TaskContext, parts: P): StepContext<P> {
  const { general, event, signal, assignment, code } = context;
  const { forge, search, git, redact, reads, tables, reviewDefaults } = parts;
  const trust = resolveTrust(event, tables);
  const manifest = resolveManifest(general, parts.manifests);
  const by = { general: general.name, cluster: parts.self.cluster };
  const pull = context.failedRun?.pull;
  const place = {
    ...locateEvent(event, context.baseBranch),
    ...(pull !== undefined && { number: pull, isPullRequest: true }),
  };
  // For a release, other generals read the default branch.
  const tag = isProposalOutput(manifest.output) || manifest.tools.includes('list_commits') ? place.tag : undefined;
  const location = { ...place, tag, forge, reviewDefaults, share: reads?.forEvent(event), signal };
  const gateAt = (change: ChangeAtHead) => openGate({ ...location, git }, async () => change);
  const gate = openGate({ ...location, git }, () => findChange(event, location));
  const namingPatterns = async () => listNamingPatterns((await loadSettingsWithProblems(location)).settings, manifest);
  const markExemptions = async () =>
    listMarkExemptions(
      (await loadSettingsWithProblems(location)).settings,
      manifest,
      hasOwnManifest({ manifest, parts }),
    );
  const paths = { ...gate, gateAt, namingPatterns, markExemptions };
  const node = mayUseNodeTools(event)
    ? {
        ...parts.nodeTools,
        history: parts,
        now: () => parts.runtime.wall(),
        readsLogs: manifest.tools.includes('kube_logs'),
      }
    : undefined;
  const toolContext = { ...location, ...paths, labels: manifest.labels, by, redact, search, node, code };
  // A caller on a connection waits for a single answer, so there are no tools.
  const tools = assignment === undefined ? [] : allowedTools(trust, withImpliedTools(manifest.tools));
  return {
    task: context,
    manifest,
    trust,
    toolContext,
    allowed: tools.filter((tool) => isInScope(tool, toolContext) && isServed(tool, parts)),
    parts,
  };
}

/** A comment names no commit, so it is about the current head of its pull request. */
async function findChange(
  { data: { pullRequest, push } }: MeshEvent,
  location: Pick<ToolContext, 'repository' | 'number' | 'isPullRequest' | 'sha' | 'share' | 'signal'> &
    Pick<AgentParts, 'forge'>,
): Promise<ChangeAtHead | undefined> {
  const { repository, number, isPullRequest, sha, forge } = location;
  if (!isPullRequest || number === undefined) return push && sha ? { head: sha } : undefined;
  const pull = pullRequest?.head.sha
    ? pullRequest
    : forge && (await readSharedPull({ repository, number }, forge, location));
  return pull && { number, head: pull.head.sha, base: pull.base.sha };
}

/** Whether a team wrote the general's `appliesTo` and `signals`. A general with any custom file inherits neither. */
export function hasOwnManifest({ manifest: { name }, parts }: Pick<StepContext, 'manifest' | 'parts'>): boolean {
  return findGeneralKind(name) === undefined || parts.templates.hasOwnFiles?.(`generals/${name}`) === true;
}

/** Reads the pull request of the event once for all generals. Not for a check that guards a write. */
export function readSharedPull(
  at: IssueRef,
  forge: SealedForge,
  { share = UNSHARED, signal }: Pick<ToolContext, 'share' | 'signal'>,
): Promise<ForgePullRequest> {
  const run = (signal: AbortSignal) => forge.pullRequest(at, signal);
  return share({ key: `pull ${at.repository}#${at.number}`, of: 'subject', run }, signal);
}

/** Pins reads to the current head, because someone may have pushed since the event. */
export function pinToHead(step: StepContext, reviewing: Pick<ReviewNote, 'head' | 'base'> | undefined): StepContext {
  if (reviewing === undefined) return step;
  const { head, base } = reviewing;
  const commits = base && base.sha !== '' && { base: base.sha, head };
  const { number, sha, gateAt } = step.toolContext;
  const gate = head === sha ? undefined : gateAt?.({ number, head, base: base?.sha });
  return {
    ...step,
    toolContext: {
      ...step.toolContext,
      ...gate,
      sha: head,
      ref: head,
      ...(commits && { commits, baseBranch: base.ref }),
    },
  };
}

/** Whether the task is to read a whole diff: of an open pull request, or of a push that it reviews. */
export function shouldReadDiff(
  { task, manifest, toolContext }: StepContext,
  { reviewing }: { readonly reviewing?: object },
): boolean {
  if (!manifest.tools.includes('read_diff') || task.assignment === undefined) return false;
  const isReviewer = manifest.output === 'review' || manifest.output === 'check-run';
  return reviewing !== undefined || (isReviewer && task.event.data.push !== undefined && toolContext.sha !== undefined);
}

/** Returns the tools that may be called now: only read tools if the author is untrusted. */
export function listCallableTools(
  { allowed }: StepContext,
  { readsOnly }: { readonly readsOnly: boolean },
): readonly ToolName[] {
  return readsOnly ? allowed.filter((tool) => TOOL_ACCESS[tool] === 'read') : allowed;
}

/**
 * Whether the issue or pull request has an untrusted author. The event alone does not show it: a member may comment on
 * an external contributor's pull request.
 */
export async function hasUntrustedAuthor({ task, toolContext, allowed, parts }: StepContext): Promise<boolean> {
  const issueRef = toIssueRef(toolContext);
  const { forge, isPullRequest, signal } = toolContext;
  if (issueRef === undefined || !allowed.some((tool) => TOOL_ACCESS[tool] === 'write')) return false;
  // The forge also reports our own App as an external author.
  if (isApprovedWork(task.event, parts.tables)) return false;
  // Without access to the forge, the author counts as untrusted.
  if (forge === undefined) return true;
  const thread = isPullRequest
    ? await readSharedPull(issueRef, forge, toolContext)
    : await forge.issue(issueRef, signal);
  // Uses the trust level that was recorded for this author.
  if (thread.author === getEventAuthor(task.event) && task.event.authorassociation === WRITER_ASSOCIATION) return false;
  return !(await isTrustedAuthor(thread, forge, signal));
}

/** A task that can use the node's tools may not write to a repository (T10). */
function isInScope(tool: ToolName, { repository, number, sha, node, code }: ToolContext): boolean {
  if (isSubjectTool(tool) && number === undefined && sha === undefined) return false;
  if (isCodeTool(tool)) return code !== undefined;
  if (isNodeTool(tool)) return node !== undefined;
  return repository !== '' && (node === undefined || TOOL_ACCESS[tool] === 'read');
}

function isServed(tool: ToolName, { forge, search, git, effects, nodeTools }: AgentParts): boolean {
  switch (tool) {
    case 'read_diff':
    case 'read_file':
    case 'list_paths':
    case 'read_issue':
    case 'read_comments':
    case 'read_checks':
      return forge !== undefined;
    case 'list_issues':
    case 'list_pulls':
    case 'list_commits':
      return forge?.activity !== undefined;
    case 'search_code':
      return search !== undefined;
    case 'grep':
    case 'line_history':
      return git !== undefined;
    case 'kube_leads':
    case 'kube_list':
    case 'kube_describe':
    case 'kube_events':
    case 'kube_logs':
    case 'kube_rollouts':
      return nodeTools?.cluster !== undefined;
    case 'prometheus_query':
    case 'prometheus_range':
    case 'prometheus_rules':
      return nodeTools?.prometheus !== undefined;
    case 'recent_changes':
    case 'code_changes':
    case 'code_diff':
    case 'code_read':
    case 'code_grep':
      return true;
    case 'mcp':
      return (nodeTools?.mcp?.length ?? 0) > 0;
    // The default workflow adds it, because no other workflow can wait for the answers.
    case 'ask_general':
      return false;
    case 'comment':
    case 'review':
    case 'label':
      return effects?.serves(tool) === true;
    case 'check_run':
      return effects?.serves('check-run') === true;
  }
}
