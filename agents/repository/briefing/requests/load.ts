import { parseHops } from '#protocols/effects/marker.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { type ApproverOptions, canApprove, canCommentApprove, scopeApprovers } from '#roles/policy/approvers.ts';
import type { ForgeComment, ForgeReview, IssueRef } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { fetchPermissions } from '../../issues/permissions.ts';
import { isRequest } from '../../issues/pull-feedback.ts';
import type { RecordedStatement, RecordedStatements } from './recorded.ts';
import { formatRequests, NO_REQUESTS, type Request, type Requests } from './text.ts';

type Statement = ForgeComment | ForgeReview;

interface RequestParts {
  readonly forge: SealedForge;
  readonly approvers: ApproverOptions;
  readonly redact: Redact;
}

/**
 * Returns what people who may approve have asked for on a pull request (T6). The texts come from the forge, so that a
 * deleted request is gone and an old one outlives its event. The records show who wrote a text, and mostly that there
 * is nothing to fetch.
 * @throws MeshError while the forge is unavailable
 */
export async function loadRequests(
  pull: IssueRef,
  recorded: RecordedStatements,
  parts: RequestParts,
  signal: AbortSignal,
): Promise<Requests> {
  const found = await unlessRefused(findRequests(pull, recorded, parts, signal), signal);
  return found ?? formatRequests({ requests: [], isUnread: true }, pull.repository, parts.redact);
}

async function findRequests(
  pull: IssueRef,
  { statements, isComplete }: RecordedStatements,
  { forge, approvers, redact }: RequestParts,
  signal: AbortSignal,
): Promise<Requests> {
  const scoped = scopeApprovers(approvers, pull.repository);
  // The newest lookup of each person counts.
  const permissions = new Map<string, Permission | undefined>(
    statements.toReversed().flatMap(({ author, permission }) => (permission ? [[author, permission]] : [])),
  );
  const lookUp = async (authors: readonly string[]) => {
    const unknown = authors.filter((each) => !permissions.has(each) && !scoped.isOwn?.(each));
    const people = unknown.map((author) => ({ author, isBot: false }));
    const fetched = await fetchPermissions(people, pull.repository, forge, signal);
    for (const author of unknown) permissions.set(author, fetched.get(author));
  };
  if (isComplete) {
    const asking = statements.filter(({ body }) => isRequest(body));
    await lookUp(asking.toReversed().map(({ author }) => author));
    if (!asking.some((each) => canApprove(each.event, each, approvers, permissions.get(each.author))))
      return NO_REQUESTS;
  }
  const listings = await Promise.all([
    forge.comments(pull, signal),
    forge.reviews(pull, signal),
    forge.reviewComments(pull, signal),
  ]);
  const asking = listings.flatMap<Statement>(({ items }) => items).filter(isPersonsRequest);
  await lookUp(asking.map(({ author }) => author));
  const permitted = asking.filter((each) => canCommentApprove(each, scoped, permissions.get(each.author)));
  const requests = permitted.flatMap((each) => toRequest(each, statements) ?? []).sort((a, b) => a.at - b.at);
  const gaps = { unverified: permitted.length - requests.length, isUnread: listings.some(({ cut }) => cut) };
  return formatRequests({ requests, ...gaps }, pull.repository, redact);
}

function isPersonsRequest(statement: Statement): boolean {
  const { isBot, author, body } = statement;
  const isDismissed = 'state' in statement && statement.state === 'dismissed';
  return !isBot && author !== '' && !isDismissed && parseHops(body) === 0 && isRequest(body);
}

/**
 * Returns undefined unless the text is known to be its author's: anybody with write permission can edit it. A forge
 * does not say who edited a comment, nor whether a review was edited.
 */
function toRequest(statement: Statement, recorded: readonly RecordedStatement[]): Request | undefined {
  const { id, author: by, body: text } = statement;
  const versions = recorded.filter((each) => each.id === id && each.author === by);
  const own = versions.find(({ body }) => body === text);
  if (!('createdAt' in statement)) return own && { by, text, at: Date.parse(own.event.time) };
  const { createdAt, editedAt, path, line } = statement;
  // An edit in the second of the comment shows only as a difference to the records.
  const isUnedited = editedAt === undefined && versions.every(({ event }) => event.data.truncated !== undefined);
  if (own === undefined && !isUnedited) return undefined;
  return { by, text, at: Date.parse(createdAt), place: path && (line === undefined ? path : `${path}:${line}`) };
}
