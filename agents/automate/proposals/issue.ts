import { sleep } from '#lib/sleep.ts';
import { withMarker } from '#protocols/effects/marker.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ProposalText } from '#protocols/work/proposal.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { CODE_DIGITS } from '../../develop/routing/approval-code.ts';
import { nameNextIssue } from '../../repository/issues/chain.ts';
import { computeSum, digestGeneral, formatStamp, MAX_DECLINED_PROPOSALS, STAMP_DIGITS } from './stamp.ts';
import { type EarlierProposal, listDeclined, requireForge, type Survey } from './survey.ts';
import { digestContent, formatIssueBody, getManualShare } from './text.ts';

/** Forges have no conditional edit. A task that read the same old text has finished its edit after this time. */
export const SETTLE_MS = 3_000;

export type WrittenIssue = Pick<EarlierProposal, 'number' | 'url' | 'textHash'>;

/** Returns the effect that opens the general's issue, or replaces exactly the text that the model saw. */
export function planIssue(
  { isPartial, ...proposal }: ProposalText & { readonly isPartial: boolean },
  survey: Survey,
  { task, manifest, parts }: StepContext,
) {
  const { open, frozen, closed, newest, digest, basis, at, base, branch = base } = survey;
  const { title, text } = proposal;
  const manual = getManualShare(proposal);
  // With the time, nobody can prepare two texts that have one code.
  const code = computeDigest([title, text, proposal.manual ?? '', String(at)], CODE_DIGITS);
  const isBuilt = manifest.output === 'pull-request' && manual !== 'all';
  const build = isBuilt ? { code, branch, after: frozen.map(({ number }) => number) } : undefined;
  const full = parts.redact(
    formatIssueBody(proposal, {
      general: manifest.name,
      endpoint: manifest.endpoint,
      origin: task.event,
      build,
      isPartial,
    }),
  );
  const declined = new Set([open, ...frozen, closed].flatMap(listDeclined));
  const stamp = formatStamp({
    proposal: digestGeneral(manifest.name),
    sum: computeSum(title, full),
    content: digestContent(proposal, manifest),
    file: digest.slice(0, STAMP_DIGITS),
    basis,
    at,
    after: open?.closedPull ?? 0,
    declined: [...declined].slice(0, 2 * MAX_DECLINED_PROPOSALS).join(),
    ...(isPartial && { partial: 'yes' }),
    ...(manual && { manual }),
  });
  // Keys are compared within one repository, so they need not contain its name, which may change.
  const { name, key } = nameNextIssue({ subject: 'proposals', topic: manifest.name }, newest);
  return {
    name,
    key: open?.key ?? key,
    kind: 'issue',
    hops: task.event.hops + 1,
    target: { repository: task.event.repository, ...(open && { number: open.number }) },
    body: { title, text: full, stamp, expected: open?.textHash },
    ...(open && { isStanding: true, says: computeDigest([stamp, open.textHash], STAMP_DIGITS) }),
  } as const;
}

/** Returns undefined unless the forge ends up with exactly this text: another task or a person may have been faster. */
export async function writeIssue(
  effect: ReturnType<typeof planIssue>,
  step: StepContext,
): Promise<WrittenIssue | undefined> {
  const { assignment, signal } = step.task;
  const { effects, runtime } = step.parts;
  if (assignment === undefined || effects === undefined) throw new MeshError('effect-unserved', { kind: 'issue' });
  const { title, text, stamp, expected } = effect.body;
  const body = withMarker(text, effect, stamp);
  const textHash = issueTextHash({ title, body });
  const write = async (planned: typeof effect) => {
    const result = await effects.perform({ ...assignment, ...planned }, signal).catch((error: unknown) => {
      if (!hasCode(error, 'effect-conflict')) throw error;
    });
    if (expected !== undefined) await sleep(runtime, SETTLE_MS, signal);
    if (result === undefined) return undefined;
    const at = { repository: effect.target.repository, number: Number(result.ref.id) };
    return { ...(await requireForge(step).issue(at, signal)), isFresh: result.outcome === 'performed' };
  };
  let issue = await write(effect);
  // Gitea stores title and body separately, so the title may be that of a concurrent edit.
  if (expected !== undefined && issue?.isFresh && issue.body === body && issue.title !== title)
    issue = await write({ ...effect, says: textHash, body: { ...effect.body, expected: issueTextHash(issue) } });
  if (issue?.state === 'open' && issueTextHash(issue) === textHash)
    return { number: issue.number, url: issue.url, textHash };
  // Lets the other task finish, and the list of issues catch up.
  await sleep(runtime, SETTLE_MS, signal);
  return undefined;
}
