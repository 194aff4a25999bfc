import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { type AgentHandler, firstMatch, type HandlerSelector, toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import { mayReadCode } from '#roles/policy/allowed-tools.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import { type Redact, redactJson } from '#roles/text/secrets/redact.ts';
import { selectProposal, selectRepositoryTask } from './automate/proposals/handler.ts';
import type { SealedForge } from './context/gate/forge-methods.ts';
import type { AgentParts } from './context/task/agent-parts.ts';
import { SharedReads } from './context/task/shared-reads.ts';
import { selectFailedRun } from './develop/ci/handler.ts';
import { selectDeployment } from './develop/deployment/handler.ts';
import type { DeploymentParts } from './develop/deployment/parts.ts';
import { selectIssueBuild } from './develop/developer/current-names.ts';
import { selectFixCommand } from './develop/developer/fix/handler.ts';
import { selectDeveloper } from './develop/developer/handler.ts';
import type { DevelopmentParts } from './develop/developer/parts.ts';
import { selectProductOwner } from './develop/product-owner/handler.ts';
import type { ProductOwnerParts } from './develop/product-owner/parts.ts';
import { withCodeAccess } from './investigate/code/access.ts';
import { selectForgeCommand } from './investigate/commands.ts';
import { selectAlerts } from './investigate/handler.ts';
import type { InvestigatorParts } from './investigate/parts.ts';
import { selectProofs } from './proof/mesh/handler.ts';
import { withoutRuleAnswers } from './review/default-workflow/asking/question-handler.ts';
import { createDefaultWorkflow } from './review/default-workflow/workflow.ts';
import { selectConversation } from './review/handlers/conversation/handler.ts';
import { selectWhyCommand } from './review/handlers/why.ts';
import { withRepositorySettings } from './review/handlers/with-settings.ts';
import { createFixAgents } from './runs/handlers/fix-run.ts';
import { selectCodingRun } from './runs/handlers/handler.ts';
import { createLentRun, isLentRun } from './runs/handlers/lent-run.ts';
import { withChatOutput } from './runtime/outputs/chat.ts';

/** What the handlers of all agents need together. */
export interface HandlerParts extends AllAgentParts {
  /** The demo repository, which is read from its own forge. */
  readonly sample?: { readonly repository: string; readonly forge: SealedForge };
  /** Only in the demo: the cluster of the alerts that name that repository. */
  readonly loadSampleCluster?: () => Promise<ClusterReader>;
}

type AllAgentParts = DevelopmentParts & ProductOwnerParts & InvestigatorParts & DeploymentParts;

/** Returns the parts of a process that runs generals without a node's configuration. */
export function createDefaultParts(self: NodeCard) {
  return {
    self,
    manifests: new Map(),
    customisations: new Map(),
    offline: 'all',
    approvers: {},
    alerts: {},
    isApprovalWanted: () => true,
    isMergeWanted: () => false,
    codeKey: async () => undefined,
    homeOf: () => self.cluster,
    runTerms: () => undefined,
  } satisfies Partial<HandlerParts>;
}

/** Returns the handler that turns any general's event into an answer. */
export function createAgentHandler(nodeParts: HandlerParts): AgentHandler {
  const parts = { ...nodeParts, reads: nodeParts.reads ?? new SharedReads(nodeParts) };
  const answer = toAgentHandler(createDefaultWorkflow(parts));
  const review = withRepositorySettings(answer, parts);
  const builders = [selectCodingRun(parts), selectDeveloper(parts)];
  // The order matters: the first selector that matches a task gets it.
  const handler = firstMatch(
    [
      selectLentWork(parts),
      selectForgeCommand(parts),
      selectQuestion(parts),
      selectSample(nodeParts),
      selectSampleAlert(nodeParts),
      selectProposal(parts),
      selectRepositoryTask(answer, parts),
      selectFixCommand(createFixAgents(parts), parts),
      selectProofs(parts),
      selectWhyCommand(parts),
      selectConversation(parts),
      selectIssueBuild(firstMatch(builders, review), parts),
      ...builders,
      selectProductOwner(parts),
      selectDeployment(review, parts),
      selectAlerts(review, parts),
      selectFailedRun(answer, parts),
    ],
    review,
  );
  return withChatOutput(handler, parts);
}

function selectLentWork(parts: DevelopmentParts): HandlerSelector {
  const answer = withoutRuleAnswers(toAgentHandler(createDefaultWorkflow(withoutAccess(parts))));
  const run = toAgentHandler(createLentRun(parts));
  const handler: AgentHandler = (runner, context, session) => {
    const work = (event: MeshEvent) =>
      // The session of a run holds no text.
      isLentRun(context.general.name, event)
        ? run(runner, { ...context, event }, session)
        : answer(runner, { ...context, event });
    return processLentEvent(context.event, work, parts);
  };
  return ({ event }) => (isFromOtherOrg(event) ? handler : undefined);
}

/** The answer goes only to the asker, so effects are disabled. */
function selectQuestion(parts: InvestigatorParts): HandlerSelector {
  const loop = createDefaultWorkflow({ ...parts, effects: undefined });
  const answer = withoutRuleAnswers(toAgentHandler(loop));
  const answerWithCode = withoutRuleAnswers(toAgentHandler(withCodeAccess(loop, parts)));
  return ({ general, event }) => {
    if (event.data.question === undefined) return undefined;
    return hasTrait(general.name, 'investigates-alerts') && mayReadCode(event) ? answerWithCode : answer;
  };
}

function selectSample({ sample, ...parts }: HandlerParts): HandlerSelector {
  const handler = sample && createAgentHandler({ ...withoutAccess(parts), forge: sample.forge, offline: 'findings' });
  return ({ event }) => (event.repository === sample?.repository ? handler : undefined);
}

/** Uses no model, so that the demo spends nothing on its alert, and none of the node's own tools. */
function selectSampleAlert({ sample, loadSampleCluster, ...parts }: HandlerParts): HandlerSelector {
  return async ({ event }) => {
    if (!loadSampleCluster || !sample || event.data.alert?.labels.repository !== sample.repository) return undefined;
    return createAgentHandler({
      ...withoutAccess(parts),
      model: undefined,
      nodeTools: { cluster: await loadSampleCluster() },
    });
  };
}

/**
 * Processes an event of another org. Its text and the answer are readable only here, so a session must not hold them: a
 * crash repeats the work, which has no effects.
 */
export async function processLentEvent(
  event: MeshEvent,
  work: (event: MeshEvent) => Promise<Analysis | Wait>,
  parts: Pick<AgentParts, 'blobs' | 'tables' | 'runtime' | 'redact'>,
): Promise<Analysis | Wait> {
  const texts = parts.blobs && new LentTexts({ ...parts, blobs: parts.blobs });
  const opened = (await texts?.open(event)) ?? event;
  // A lent event is stored with the maximum hop count, which must not limit the work for it.
  const analysis = await work({ ...opened, hops: 0 });
  return texts === undefined || isWait(analysis)
    ? analysis
    : texts.sealAnswer(event, redactAnalysis(analysis, parts.redact));
}

/** Secrets cannot be masked in an encrypted record. Only the answer is encrypted, so names of files are dropped. */
function redactAnalysis({ skipped: _, largest: _largest, ...analysis }: Analysis, redact: Redact): Analysis {
  const { incomplete } = analysis;
  const answer = redactJson(analysis.answer, redact) as Analysis['answer'];
  if (incomplete?.unread === undefined) return { ...analysis, answer };
  return { ...analysis, answer, incomplete: { ...incomplete, unread: { ...incomplete.unread, paths: [] } } };
}

/**
 * Returns the only parts that a general may use while it works for another org: its prompts and the model. An
 * allowlist, so that parts added later are excluded too.
 */
function withoutAccess(parts: AgentParts): HandlerParts {
  const { self, model, offline, templates, manifests, customisations, redact, reviewDefaults } = parts;
  const { blobs, journal, tables, runtime, meter } = parts;
  const prompts = { templates, manifests, customisations };
  return {
    ...createDefaultParts(self),
    ...prompts,
    model,
    offline,
    redact,
    reviewDefaults,
    blobs,
    journal,
    tables,
    runtime,
    meter,
  };
}
