import type { MeshEvent } from '../../protocols/events/event.ts';
import { isFromOtherOrg } from '../policy/orgs/questions.ts';
import { LentTexts } from '../replica/queries/lent-texts.ts';
import { maskSecrets, type Redact, redactJson } from '../text/secrets/redact.ts';
import { createDeploymentHandler } from './agents/deployment/handler.ts';
import { withFixCommand } from './agents/developer/fix/handler.ts';
import { createDeveloperHandler } from './agents/developer/handler.ts';
import { createFixAgents } from './agents/developer/runs/fix-run.ts';
import { withCodingRun } from './agents/developer/runs/handler.ts';
import { createLentRun, isLentRun } from './agents/developer/runs/lent-run.ts';
import { withInvestigation } from './agents/investigator/handler.ts';
import { createProductOwnerHandler } from './agents/product-owner/handler.ts';
import { withConversations } from './agents/reviewer/conversation/handler.ts';
import { withWhyCommand } from './agents/reviewer/why.ts';
import { withRepositorySettings } from './agents/reviewer/with-settings.ts';
import type { AgentOptions, AgentParts } from './context/agent-parts.ts';
import { withoutRuleAnswers } from './loop/asking/question-handler.ts';
import { createToolLoop } from './loop/tool-loop.ts';
import { createSettingsCache } from './settings/settings-cache.ts';
import type { Analysis } from './workflow/analysis.ts';
import { type AgentHandler, toAgentHandler } from './workflow/runner.ts';
import { isWait, type Wait } from './workflow/waits.ts';

type HandlerFactory = (options: AgentOptions, parts: AgentParts) => AgentHandler;

/** Generals with their own workflow, by name. All others use the tool loop: think, call tools, answer, publish. */
const CUSTOM_HANDLERS: Readonly<Record<string, HandlerFactory>> = {
  'product-owner-general': createProductOwnerHandler,
  'developer-general': createDeveloperHandler,
};

/** Returns the handler of each general, which turns an event into an answer. */
export function createAgentHandlers(options: AgentOptions, baseParts: AgentParts): (general: string) => AgentHandler {
  const parts = { ...baseParts, settings: createSettingsCache(baseParts.runtime) };
  const reviewing = withRepositorySettings(toAgentHandler(createToolLoop(options, parts)), options, parts);
  const next = withCodingRun(options, parts, withInvestigation(reviewing, options, parts));
  const deploying = createDeploymentHandler(next, options, parts);
  const own = new Map(
    Object.entries(CUSTOM_HANDLERS).map(([name, make]) => [name, withCodingRun(options, parts, make(options, parts))]),
  );
  const isDeploying = (general: string) => parts.manifests?.get(general)?.output === 'release-note';
  const selectHandler = (general: string) => own.get(general) ?? (isDeploying(general) ? deploying : next);
  // An answer goes to whoever asked, and nowhere else.
  const answering = withoutRuleAnswers(toAgentHandler(createToolLoop(options, { ...parts, effects: undefined })));
  const lent = withoutRuleAnswers(toAgentHandler(createToolLoop(options, withoutAccess(baseParts))));
  const inRun = toAgentHandler(createLentRun(options, baseParts));
  const fixAgents = createFixAgents(options, parts);
  const { sample } = baseParts;
  const inSample =
    sample && createAgentHandlers(options, { ...withoutAccess(baseParts), forge: sample.forge, offline: 'findings' });
  return (general) => {
    const talking = withWhyCommand(withConversations(selectHandler(general), options, parts), options, parts);
    const own = general === 'developer-general' ? withFixCommand(talking, fixAgents, options, parts) : talking;
    return (runner, context, session) => {
      const { event } = context;
      if (event.data.question !== undefined && !isFromOtherOrg(event)) return answering(runner, context, session);
      const isSample = inSample !== undefined && event.repository === sample?.repository;
      if (!isFromOtherOrg(event)) return (isSample ? inSample(general) : own)(runner, context, session);
      const work = (opened: MeshEvent) => {
        const openedContext = { ...context, event: opened };
        // The session of a run holds no text.
        return isLentRun(general, opened) ? inRun(runner, openedContext, session) : lent(runner, openedContext);
      };
      return processLentEvent(event, work, baseParts);
    };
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
  // The hop count only keeps older builds from acting on the event. It says nothing about the event itself.
  const analysis = await work({ ...opened, hops: 0 });
  return texts === undefined || isWait(analysis)
    ? analysis
    : texts.sealAnswer(event, redactAnalysis(analysis, parts.redact));
}

/** Secrets cannot be masked in an encrypted record. Only the answer is encrypted, so names of files are dropped. */
function redactAnalysis({ skipped: _, ...analysis }: Analysis, redact: Redact = maskSecrets): Analysis {
  const { incomplete } = analysis;
  const answer = redactJson(analysis.answer, redact) as Analysis['answer'];
  if (incomplete?.unread === undefined) return { ...analysis, answer };
  return { ...analysis, answer, incomplete: { ...incomplete, unread: { ...incomplete.unread, paths: [] } } };
}

/**
 * Returns the only parts that a general may use while it works for another org: its prompts and the model. An
 * allowlist, so that parts added later are excluded too.
 */
function withoutAccess(parts: AgentParts): AgentParts {
  const { model, offline, templates, manifests, customisations, redact, blobs, journal, tables, runtime, meter } =
    parts;
  return { model, offline, templates, manifests, customisations, redact, blobs, journal, tables, runtime, meter };
}
