import type { MeshEvent } from '../../protocols/event.ts';
import { isOfOtherOrg } from '../policy/orgs/questions.ts';
import { LentTexts } from '../replica/queries/lent-texts.ts';
import { maskSecrets, type Redact, redactJson } from '../text/secrets/redact.ts';
import { deploymentHandler } from './agents/deployment/handler.ts';
import { developerHandler } from './agents/developer/handler.ts';
import { productOwnerHandler } from './agents/product-owner/handler.ts';
import { withWhyCommand } from './agents/reviewer/why.ts';
import { withRepositorySettings } from './agents/reviewer/with-settings.ts';
import type { AgentOptions, AgentParts } from './context/agent-parts.ts';
import { toolLoop } from './loop/tool-loop.ts';
import { withCodingRun } from './runs/handler.ts';
import { isLentRun, lentRun } from './runs/lent-run.ts';
import { recentSettings } from './settings/recent-settings.ts';
import type { Analysis } from './workflow/analysis.ts';
import { type AgentHandler, handlerOf } from './workflow/runner.ts';
import { isWait, type Wait } from './workflow/waits.ts';

type MakeHandler = (options: AgentOptions, parts: AgentParts) => AgentHandler;

/** Generals with their own workflow, by name. All others use the tool loop: think, call tools, answer, publish. */
const OWN: Readonly<Record<string, MakeHandler>> = {
  'product-owner-general': productOwnerHandler,
  'developer-general': developerHandler,
};

/** Returns the handler of each general, which turns an event into an answer. */
export function agentHandlers(options: AgentOptions, given: AgentParts): (general: string) => AgentHandler {
  const parts = { ...given, settings: recentSettings(given.runtime) };
  const reviewing = withRepositorySettings(handlerOf(toolLoop(options, parts)), options, parts);
  const next = withCodingRun(options, parts, reviewing);
  const deploying = deploymentHandler(next, options, parts);
  const own = new Map(
    Object.entries(OWN).map(([name, make]) => [name, withCodingRun(options, parts, make(options, parts))]),
  );
  const isDeploying = (general: string) => parts.manifests?.get(general)?.output === 'release-note';
  const handlerFor = (general: string) => own.get(general) ?? (isDeploying(general) ? deploying : next);
  const lent = handlerOf(toolLoop(options, withoutAccess(given)));
  const inRun = handlerOf(lentRun(options, given));
  return (general) => {
    const own = withWhyCommand(handlerFor(general), options, parts);
    return (runner, context, session) => {
      const { event } = context;
      if (!isOfOtherOrg(event)) return own(runner, context, session);
      const work = (opened: MeshEvent) => {
        const about = { ...context, event: opened };
        // The session of a run holds no text.
        return isLentRun(general, opened) ? inRun(runner, about, session) : lent(runner, about);
      };
      return workForOther(event, work, given);
    };
  };
}

/**
 * Works on an event of another org. Its text and the answer are readable only here, so a session must not hold them: a
 * crash repeats the work, which has no effects.
 */
export async function workForOther(
  event: MeshEvent,
  work: (event: MeshEvent) => Promise<Analysis | Wait>,
  parts: Pick<AgentParts, 'blobs' | 'tables' | 'runtime' | 'redact'>,
): Promise<Analysis | Wait> {
  const texts = parts.blobs && new LentTexts({ ...parts, blobs: parts.blobs });
  const opened = (await texts?.open(event)) ?? event;
  // The distance from a person only keeps older builds from acting for it. It is no fact about the event.
  const analysis = await work({ ...opened, hops: 0 });
  return texts === undefined || isWait(analysis) ? analysis : texts.sealAnswer(event, masked(analysis, parts.redact));
}

/** Secrets cannot be masked in an encrypted record. */
function masked(analysis: Analysis, redact: Redact = maskSecrets): Analysis {
  return { ...analysis, answer: redactJson(analysis.answer, redact) as Analysis['answer'] };
}

/**
 * Returns all that a general may use while it works for another org: its prompts and the model. Whatever is added to the
 * parts later is left out too.
 */
function withoutAccess(parts: AgentParts): AgentParts {
  const { model, offline, templates, manifests, customisations, redact, blobs, journal, tables, runtime, meter } =
    parts;
  return { model, offline, templates, manifests, customisations, redact, blobs, journal, tables, runtime, meter };
}
