import { sharedKey } from '#protocols/effects/effects.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { getBrief } from '#roles/replica/queries/proposals.ts';
import { renderBlocks } from '../../context/markdown/outgoing.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { commentOnce, recordBrief } from './brief.ts';
import { type EarlierProposal, requireForge, type Survey, toIssueSubject } from './survey.ts';

export const OBSOLETE_NOTE = 'This proposal no longer applies, so you can close it. The automation found:';

/** Both records and comments it, because records expire, and comments may be disabled. */
export async function markObsolete(issue: EarlierProposal, summary: string, step: StepContext): Promise<void> {
  const { number, textHash } = issue;
  const { repository, signal } = step.toolContext;
  const current = await requireForge(step).issue({ repository, number }, signal);
  if (current.state !== 'open' || issueTextHash(current) !== textHash) return;
  const brief = getBrief(toIssueSubject(number, step), step.parts.tables);
  const text = `${current.title}\n\n${current.body}`;
  if (brief?.textHash === textHash && !brief.isObsolete)
    await recordBrief({ ...brief, isObsolete: true }, { number, text, at: 0 }, step);
  const reason = renderBlocks(summary.replaceAll(/\s+/g, ' '), step.parts.redact);
  const body = `${OBSOLETE_NOTE} ${reason}`;
  await commentOnce({ name: nameComment(issue), number, body }, step);
}

export async function wasObsolete({ open }: Survey, step: StepContext): Promise<boolean> {
  if (open?.fate !== 'active') return false;
  const brief = getBrief(toIssueSubject(open.number, step), step.parts.tables);
  if (brief?.isObsolete && brief.textHash === open.textHash) return true;
  const { repository, signal } = step.toolContext;
  const [forge, at] = [requireForge(step), { repository, number: open.number }];
  const key = sharedKey('proposals', nameComment(open));
  const marked = (await forge.comments(at, signal)).items.filter(({ body }) => parseEffectKey(body) === key);
  if (marked.length === 0) return false;
  // Anybody can copy a marker.
  const { author } = await forge.issue(at, signal);
  return marked.some((comment) => comment.author === author);
}

function nameComment({ number, stamp }: EarlierProposal): string {
  return `obsolete ${number} ${stamp.content} ${stamp.at}`;
}
