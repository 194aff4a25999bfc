import * as z from 'zod';
import { isCodeTool } from '../../../protocols/manifest.ts';
import { isSingleRepository } from '../../../protocols/repositories/repository-pattern.ts';
import { type CodeRead, CodeReadSchema } from '../../../protocols/work/code-read.ts';
import type { PromptDocument, StepResult, TaskContext, Workflow } from '../../../roles/general/workflow/workflow.ts';
import { readAlertRepository } from '../../../roles/policy/alerts.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import type { AnalysisState } from '../../review/default-workflow/state.ts';
import type { InvestigatorParts } from '../parts.ts';
import { findListedRepository, listCodeRepositories, refuseUnlisted, suggestEntry } from './listed.ts';

const StoredSchema = z.object({ codeRead: z.array(CodeReadSchema) });

/** `codeRead`: what the results of the code tools have shown so far. */
export type CodeState = AnalysisState & { readonly codeRead?: readonly CodeRead[] };

/** Gives an investigation the code tools, and keeps what they showed in its checkpoints. */
export function withCodeAccess(loop: Workflow<AnalysisState>, parts: InvestigatorParts): Workflow<CodeState> {
  const steps = Object.entries(loop.steps).map(([name, step]) => {
    const withAccess = async (state: CodeState, context: TaskContext): Promise<StepResult<CodeState>> => {
      const shown: CodeRead[] = [];
      const access = grantAccess(context, (read) => shown.push(read), parts);
      const result = await step(state, { ...context, ...access });
      if (!('to' in result) || shown.length === 0) return result;
      return { ...result, state: { ...result.state, codeRead: [...(state.codeRead ?? []), ...shown] } };
    };
    return [name, withAccess] as const;
  });
  const decode = (stored: unknown): CodeState | undefined => {
    const state = loop.decode(stored);
    return state && { ...state, ...StoredSchema.safeParse(stored).data };
  };
  return { ...loop, decode, steps: Object.fromEntries(steps) };
}

function grantAccess(
  { general, event, assignment, documents = [], signal }: TaskContext,
  onShown: (read: CodeRead) => void,
  parts: InvestigatorParts,
): Pick<TaskContext, 'code' | 'documents'> {
  const { sources, manifests } = parts;
  const listed = listCodeRepositories(parts);
  const isGranted = resolveManifest(general, manifests).tools.some(isCodeTool);
  if (sources === undefined || assignment === undefined || listed.length === 0 || !isGranted) return {};
  const { eventId, slot } = assignment;
  // If the alert names an unlisted repository, the only listed one is no substitute.
  const fallback = readAlertRepository(event) ?? (listed.length === 1 ? listed.find(isSingleRepository) : undefined);
  const code: TaskContext['code'] = async (named, query) => {
    const wanted = named || fallback;
    if (wanted === undefined) return { refusal: 'the alert names no repository. Pass repository.' };
    const repository = findListedRepository(wanted, parts);
    if (repository === undefined)
      return refuseUnlisted(suggestEntry(parts.redact(wanted), parts), 'any node with a credential for its forge');
    const reply = await sources.read({ eventId, slot, repository, query }, signal);
    return 'refusal' in reply ? reply : { text: reply.text, onShown: () => onShown(reply.read) };
  };
  return { code, documents: [toDocument(listed, fallback && findListedRepository(fallback, parts)), ...documents] };
}

function toDocument(listed: readonly string[], fallback: string | undefined): PromptDocument {
  return {
    heading: 'The code tools can read only these repositories (* is a wildcard):',
    label: 'REPOSITORIES',
    text: `${listed.join(', ')}\n${fallback === undefined ? 'Pass one as repository.' : `Default: ${fallback}`}`,
  };
}
