import { parseRemarkId } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { OverrideFacts } from '#protocols/work/override.ts';
import { findCommands } from '#roles/policy/commands.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { readPublished } from '../publishing/published.ts';
import { loadPullRecords } from '../pull-records.ts';
import { hasId } from '../remarks/remarks.ts';
import { collectAllRemarks } from '../remarks/restore-remarks.ts';
import { getSubjectNumber } from '../tables/pulls.ts';

export interface OverrideReaderParts extends EventHistoryParts {
  readonly forge: Pick<SealedForge, 'pullRequest' | 'commits' | 'reviewComments' | 'rewrites'>;
  readonly threads?: ReviewThreads;
  readonly redact: Redact;
}

interface Read extends OverrideReaderParts {
  readonly event: MeshEvent;
  readonly at: IssueRef;
  readonly head: string;
  readonly signal: AbortSignal;
}

/**
 * Returns a function that reads what the `/mindmesh override` of a comment may refer to (W14). It asks the forge,
 * because webhooks may be late or lost. Its result is undefined for a comment of our own account.
 */
export function createOverrideReader(parts: OverrideReaderParts) {
  return async (event: MeshEvent, signal: AbortSignal): Promise<OverrideFacts | undefined> => {
    const { forge, threads } = parts;
    const self = (await threads?.ownLogin?.(event.repository))?.toLowerCase();
    if (event.actor.toLowerCase() === self) return undefined;
    const at = { repository: event.repository, number: getSubjectNumber(event.subject) };
    const { base, head } = await forge.pullRequest(at, signal);
    const read = { ...parts, event, at, head: head.sha, signal };
    const facts = {
      base: base.ref,
      head: head.sha,
      thread: await findThread(self, read),
      findings: await selectKnownFindings(read),
      commits: await compareCommits(read),
    };
    // Last, so that it shows every change that the other responses reflect.
    const rewrites = await forge.rewrites?.(at, signal);
    if (rewrites === undefined) throw new MeshError('history-too-long', { subject: event.subject });
    return { ...facts, ...rewrites };
  };
}

/** Also for a comment that seems to be below the pull request: Gitea's webhook reports a reply in a thread like one. */
async function findThread(self: string | undefined, read: Read): Promise<OverrideFacts['thread']> {
  const { event, forge, at, signal } = read;
  const { comment } = event.data;
  const { items } = await forge.reviewComments(at, signal);
  const own = items.find(({ id, author }) => id === `${comment?.id}` && author === event.actor);
  if (own === undefined && event.kind !== 'review_commented') return undefined;
  const root = items.find(({ id }) => id === `${own?.inReplyTo ?? comment?.inReplyTo}`);
  // Anybody can copy the marker of a finding.
  return { remark: root !== undefined && root.author.toLowerCase() === self ? parseRemarkId(root.body) : undefined };
}

/** The pull request also has the findings whose records have expired. */
async function selectKnownFindings(read: Read): Promise<string[]> {
  const { event, at, head, threads, redact, signal } = read;
  const ids = findCommands(event, 'override').flatMap(({ finding }) => finding ?? []);
  if (ids.length === 0) return [];
  const { reviews, verdicts } = await loadPullRecords(event.subject, read);
  const published = await readPublished(at, event, threads, signal);
  const remarks = collectAllRemarks(reviews, published, { head, redact, verdicts });
  return ids.filter((id) => remarks.some((remark) => hasId(remark, id)));
}

async function compareCommits({ event, forge, at, head, signal }: Read): Promise<OverrideFacts['commits']> {
  if (findCommands(event, 'override').every(({ hash = head }) => hash === head)) return undefined;
  const { items, cut } = await forge.commits(at, signal);
  // The head itself differs at no digit, which gives -1.
  const shared = items.map(({ sha }) => [...head].findIndex((digit, i) => digit !== sha[i]));
  return { sharedDigits: Math.max(0, ...shared), cut };
}
