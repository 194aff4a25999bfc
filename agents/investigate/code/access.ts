import * as z from 'zod';
import { runWithTimeout } from '#lib/timeout.ts';
import { isCodeTool } from '#protocols/manifest.ts';
import { isSingleRepository } from '#protocols/repositories/repository-pattern.ts';
import { type CodeRead, CodeReadSchema } from '#protocols/work/code-read.ts';
import type { PromptDocument, StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { readAlertLabels, readAlertRepository } from '#roles/policy/alerts.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import type { AnalysisState } from '../../review/default-workflow/state.ts';
import type { InvestigatorParts } from '../parts.ts';
import { findListedRepository, listCodeRepositories, refuseUnlisted, suggestEntry } from './listed.ts';

const MAX_EXPANDED_PATTERNS = 10;
export const MAX_SHOWN_REPOSITORIES = 50;
const NAMES_WAIT_MS = 10_000;

const StoredSchema = z.object({ codeRead: z.array(CodeReadSchema), matchingNames: z.array(z.string()) }).partial();

export type CodeState = AnalysisState & {
  /** What the results of the code tools have shown so far. */
  readonly codeRead?: readonly CodeRead[];
  /** Repositories that match the listed patterns. Loaded once, so that the prompt is the same on every turn. */
  readonly matchingNames?: readonly string[];
};

/** Gives an investigation or a question the code tools, and keeps what they showed in its checkpoints. */
export function withCodeAccess(loop: Workflow<AnalysisState>, parts: InvestigatorParts): Workflow<CodeState> {
  const steps = Object.entries(loop.steps).map(([name, step]) => {
    const withAccess = async (state: CodeState, context: TaskContext): Promise<StepResult<CodeState>> => {
      const shown: CodeRead[] = [];
      const matchingNames = state.matchingNames ?? (await loadMatchingNames(context, parts));
      const access = grantAccess(context, matchingNames, (read) => shown.push(read), parts);
      const result = await step(state, { ...context, ...access });
      if (!('to' in result)) return result;
      return { ...result, state: { ...result.state, matchingNames, codeRead: [...(state.codeRead ?? []), ...shown] } };
    };
    return [name, withAccess] as const;
  });
  const decode = (stored: unknown): CodeState | undefined => {
    const state = loop.decode(stored);
    return state && { ...state, ...StoredSchema.safeParse(stored).data };
  };
  return { ...loop, decode, steps: Object.fromEntries(steps) };
}

/** A model cannot guess a name from a pattern. Names that share words with the alert's labels or the conversation come first. */
async function loadMatchingNames(
  { general, event, assignment, signal }: TaskContext,
  parts: InvestigatorParts,
): Promise<string[]> {
  const { sources, model, manifests, runtime } = parts;
  const isGranted = resolveManifest(general, manifests).tools.some(isCodeTool);
  if (!sources || !model || !assignment || !isGranted || readAlertRepository(event) !== undefined) return [];
  const { eventId, slot } = assignment;
  const limits = { ms: NAMES_WAIT_MS, signal };
  // After a failure, or from a node of an earlier release, the model still gets the pattern.
  const expand = async (repository: string) => {
    const ask = (within: AbortSignal) => sources.read({ eventId, slot, repository, query: {} }, within);
    const reply = await runWithTimeout(ask, limits, runtime).catch(() => signal.throwIfAborted());
    return reply && 'refusal' in reply ? (reply.repositories ?? []) : [];
  };
  const patterns = listCodeRepositories(parts).filter((entry) => !isSingleRepository(entry));
  const names = new Set((await Promise.all(patterns.slice(0, MAX_EXPANDED_PATTERNS).map(expand))).flat());
  const toWords = (text: string) => new Set(text.toLowerCase().match(/[a-z0-9]+/g));
  const { text, earlier = [] } = event.data.question ?? {};
  const words = toWords([...readAlertLabels(event).values(), text, ...earlier.map((each) => each.text)].join());
  const score = (name: string) => toWords(name.slice(name.lastIndexOf('/'))).intersection(words).size;
  return [...names].sort((a, b) => score(b) - score(a)).slice(0, MAX_SHOWN_REPOSITORIES);
}

function grantAccess(
  { general, event, assignment, documents = [], signal }: TaskContext,
  matchingNames: readonly string[],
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
    if (wanted === undefined) return { refusal: 'there is no default repository. Pass repository.' };
    const repository = findListedRepository(wanted, parts);
    if (repository === undefined)
      return refuseUnlisted(suggestEntry(parts.redact(wanted), parts), 'any node with a credential for its forge');
    const reply = await sources.read({ eventId, slot, repository, query }, signal);
    return 'refusal' in reply ? reply : { text: reply.text, onShown: () => onShown(reply.read) };
  };
  const names = [...new Set([...listed, ...matchingNames])];
  return { code, documents: [toDocument(names, fallback && findListedRepository(fallback, parts)), ...documents] };
}

function toDocument(listed: readonly string[], fallback: string | undefined): PromptDocument {
  return {
    heading: 'The code tools can read only these repositories (* is a wildcard):',
    label: 'REPOSITORIES',
    text: `${listed.join(', ')}\n${fallback === undefined ? 'Pass one as repository.' : `Default: ${fallback}`}`,
  };
}
