import * as z from 'zod';
import { EffectKeySchema } from '#protocols/effects/effects.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { parseBrief } from '#protocols/work/proposal.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { OwnIssue } from '#roles/ports/forge/forge.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { cleanMarkdown, cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { loadBriefState } from '../../develop/tables/brief-state.ts';
import { truncateAtLine } from '../../repository/briefing/document.ts';
import { digestGeneral, parseStamp, STAMP_DIGITS, StampSchema } from './stamp.ts';
import { PROPOSAL_LIMITS, withoutFooter } from './text.ts';

const EarlierSchema = z.object({
  number: z.int(),
  url: z.string(),
  key: EffectKeySchema.optional(),
  textHash: z.string(),
  /** Title and text, as the model may see them. */
  shown: z.string(),
  stamp: StampSchema,
  isEdited: z.boolean(),
  /**
   * active: it is pending, or has failed to build · frozen: it is approved, is being built or has an open draft, whose
   * merge would close whatever was added · edited: a person edited and closed it.
   */
  fate: z.enum(['active', 'frozen', 'edited', 'declined', 'merged']),
  isOpen: z.boolean(),
  closedPull: z.int(),
  /** The records say that this exact text came from trusted input only. */
  isTrusted: z.boolean(),
});
export type EarlierProposal = z.infer<typeof EarlierSchema>;

/** The repository and the general's proposals in it, before the model is asked. */
export const SurveySchema = z.object({
  at: z.number(),
  /** The default branch. */
  base: z.string(),
  /** Where drafts start, if the repository names a branch for that. */
  branch: z.string().optional(),
  digest: z.string(),
  basis: z.string(),
  /** Number of the general's newest issue. */
  newest: z.int().optional(),
  /** The issue that a proposal replaces. */
  open: EarlierSchema.optional(),
  /** An earlier task found that it no longer applies. */
  wasObsolete: z.boolean().optional(),
  frozen: z.array(EarlierSchema).default([]),
  closed: EarlierSchema.optional(),
});
export type Survey = z.infer<typeof SurveySchema>;

export function requireForge({ task, parts }: StepContext): SealedForge {
  if (parts.forge === undefined) throw new MeshError('forge-unconfigured', { repository: task.event.repository });
  return parts.forge;
}

/** @throws MeshError if the code cannot be read, which a model might take for a repository that needs nothing */
export async function readDefaultBranch(step: StepContext): Promise<{ base: string; commit: string }> {
  const { repository, branch, signal } = step.toolContext;
  const forge = requireForge(step);
  const base = branch ?? (await forge.names?.({ repository }, signal))?.defaultBranch;
  const commit = base && (await forge.tip({ repository, branch: base }, signal));
  if (base && commit) return { base, commit };
  const fix = 'Check that the repository has a commit, and that the token or App may read its contents.';
  throw new MeshError('not-found', { what: 'default branch', id: `in ${repository}` }, { fix });
}

/** Returns the `baseBranch` of the repository, if the general proposes drafts. @throws MeshError if it does not exist */
async function readBaseBranch(step: StepContext): Promise<{ branch?: string; commit?: string }> {
  if (step.manifest.output !== 'pull-request') return {};
  const { repository, signal } = step.toolContext;
  const { baseBranch: branch } = await loadRepositorySettings(step.toolContext);
  if (!branch) return {};
  const commit = await requireForge(step).tip({ repository, branch }, signal);
  if (commit !== undefined) return { branch, commit };
  const fix = 'Correct `baseBranch` in its .mindmesh.yaml.';
  throw new MeshError('not-found', { what: 'branch', id: `${branch} in ${repository}` }, { fix });
}

/** Asks the forge, which knows the proposals under any name of the repository, and beyond the retention. */
export async function surveyRepository(step: StepContext): Promise<Survey> {
  const { manifest, parts } = step;
  const { repository, signal } = step.toolContext;
  const { base, commit: tip } = await readDefaultBranch(step);
  const { branch, commit = tip } = await readBaseBranch(step);
  const own = (await requireForge(step).ownIssues?.({ repository }, signal)) ?? [];
  const series = digestGeneral(manifest.name);
  const proposals = own.filter((each) => !each.isPullRequest && parseStamp(each)?.stamp.proposal === series);
  const lastClosed = proposals.findLast(({ state }) => state === 'closed');
  const openPulls = own.filter(({ isPullRequest, state }) => isPullRequest && state === 'open');
  const relevant = proposals.filter(
    (each) => each.state === 'open' || each === lastClosed || listDrafts(each, openPulls).length > 0,
  );
  const all = (await Array.fromAsync(relevant, (each) => describe(each, own, step))).filter(
    (each) => each !== undefined,
  );
  const frozen = all.filter(({ fate }) => fate === 'frozen');
  const open = all.findLast(({ fate, isOpen }) => isOpen && fate !== 'frozen');
  const closed = all.findLast((each) => each !== open && each.fate !== 'frozen' && each.fate !== 'active');
  const digest = parts.customisations.get(manifest.name)?.digest ?? '';
  const basis = computeDigest([digest, commit], STAMP_DIGITS);
  const newest = proposals.at(-1)?.number;
  return { at: timestamp(parts.runtime), base, branch, digest, basis, newest, open, frozen, closed };
}

function listDrafts({ number }: OwnIssue, own: readonly OwnIssue[]): OwnIssue[] {
  const reference = new RegExp(`^(Closes|Part of) #${number}\\b`, 'm');
  return own.filter(({ isPullRequest, body }) => isPullRequest && reference.test(body));
}

async function isFrozen(issue: OwnIssue, own: readonly OwnIssue[], step: StepContext): Promise<boolean> {
  if (listDrafts(issue, own).some(({ state }) => state === 'open')) return true;
  const { is, pull } = await loadBriefState(toIssueSubject(issue.number, step), step.parts);
  // The forge's list may lack a new draft, and the records may have missed its closing.
  if (is === 'draft') return own.find(({ number }) => number === pull)?.state !== 'closed';
  return is === 'building' && issue.state === 'open';
}

async function describe(
  issue: OwnIssue,
  own: readonly OwnIssue[],
  step: StepContext,
): Promise<EarlierProposal | undefined> {
  const parsed = parseStamp(issue);
  if (parsed === undefined) return undefined;
  const { repository, redact, signal } = step.toolContext;
  const { tables } = step.parts;
  const { number, url, title, body } = issue;
  const [subject, textHash] = [toIssueSubject(number, step), issueTextHash(issue)];
  const draft = listDrafts(issue, own).findLast((each) => each.number > parsed.stamp.after);
  const ended =
    draft?.state === 'closed'
      ? await requireForge(step).pullRequest({ repository, number: draft.number }, signal)
      : undefined;
  const isDenied = getRow(tables, 'approvals', tableKey(subject, textHash))?.verdict === 'denied';
  const isOpen = issue.state === 'open';
  let fate: EarlierProposal['fate'] = 'active';
  if (await isFrozen(issue, own, step)) fate = 'frozen';
  else if (isDenied || ended !== undefined) fate = ended?.merged && !isDenied ? 'merged' : 'declined';
  else if (!isOpen) fate = parsed.isEdited ? 'edited' : 'declined';
  const brief = parseBrief(getConversation(subject, tables));
  // Cleaning the general's own text again would change it, and a repeat would then count as new.
  const text = parsed.isEdited ? cleanMarkdown(body, repository).value : withoutFooter(body);
  const shown = redact(cleanPlain(`Title of issue ${number}: ${title}\n\n${text}`).value);
  return {
    ...parsed,
    number,
    url,
    key: parseEffectKey(body),
    textHash,
    shown: truncateAtLine(shown, PROPOSAL_LIMITS.text + 2 * PROPOSAL_LIMITS.title),
    fate,
    isOpen,
    closedPull: ended?.number ?? parsed.stamp.after,
    isTrusted: brief?.textHash === textHash && brief.untrusted === undefined,
  };
}

export function toIssueSubject(number: number, { task, parts }: StepContext): string {
  return `${resolveSubjectName(task.event, parts.tables)}#${number}`;
}

/** Returns the digests that must not be proposed again, as far as this issue knows them. */
export function listDeclined(earlier: EarlierProposal | undefined): string[] {
  if (earlier === undefined) return [];
  const { content, basis, declined } = earlier.stamp;
  const own: Partial<Record<EarlierProposal['fate'], string[]>> = { declined: [content, basis], edited: [content] };
  return [...(own[earlier.fate] ?? []), ...declined.split(',').filter(Boolean)];
}
