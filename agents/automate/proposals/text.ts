import { truncate } from '#lib/truncate.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { MANUAL_HEADING, type ManualShare, type ProposalText, splitManualWork } from '#protocols/work/proposal.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { cleanLine, defusePlain } from '../../context/markdown/commit-text.ts';
import { linkReferences, renderBlocks } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { STAMP_DIGITS } from './stamp.ts';

export const PROPOSAL_LIMITS = { title: 120, text: 12_000 } as const;

// The footer of a posted issue is found by these words.
const FOOTER_START = '\n\n---\n\nProposed by ';
const MANUAL_NOTE = 'mindmesh cannot make these changes, so a person has to.';

/** What an issue says below the model's text. */
interface Footer {
  readonly general: string;
  /** The service that wrote the text. */
  readonly endpoint?: string;
  /** The event that the text answers. */
  readonly origin?: MeshEvent;
  /** Absent if there is nothing to build. */
  readonly build?: {
    readonly code: string;
    readonly branch: string;
    /** The issues whose drafts come first. */
    readonly after: readonly number[];
  };
  readonly isPartial?: boolean;
}

/** Makes a model's proposal safe to publish (T7). Invisible characters go first, because they can split a secret. */
export function sanitizeProposal(
  { title, text, manual }: ProposalText,
  repository: string,
  redact: Redact,
): ProposalText {
  const render = (markdown: string) => linkReferences(renderBlocks(cleanPlain(markdown).value, redact)).toWellFormed();
  // A model that repeats its open proposal may copy the heading, into either field.
  const parts = splitManualWork(text);
  const byHand = (manual || parts.manual || '').replace(MANUAL_HEADING, '').replace(MANUAL_NOTE, '');
  return {
    title:
      defusePlain(truncate(cleanLine(title, redact), PROPOSAL_LIMITS.title), repository).toWellFormed() || 'Proposal',
    text: render(parts.text),
    manual: render(byHand) || undefined,
  };
}

export function getManualShare({ text, manual }: ProposalText): ManualShare | undefined {
  if (!manual) return undefined;
  return text === '' ? 'all' : 'some';
}

/** Returns all that is proposed, for the developer and for a person. */
export function formatContent({ text, manual }: ProposalText): string {
  return manual ? joinBlocks([text, MANUAL_HEADING, MANUAL_NOTE, manual]) : text;
}

export function formatIssueBody(proposal: ProposalText, footer: Footer): string {
  const { general, endpoint, origin, build, isPartial } = footer;
  const writer = endpoint === undefined ? 'AI' : `the service \`${endpoint}\``;
  const author = `the mindmesh automation \`${general}\`${origin ? formatOrigin(origin) : ''} and written by ${writer}.`;
  return joinBlocks([
    `${formatContent(proposal)}${FOOTER_START}${author} Later runs may update this issue, unless you edit it.`,
    isPartial ? '**It may be incomplete**, because the automation could not check everything.' : '',
    formatChoices(proposal, build),
  ]);
}

function formatOrigin({ actor, data }: MeshEvent): string {
  const url = (data.comment ?? data.review ?? data.pullRequest ?? data.issue ?? data.release ?? data.push)?.url;
  return url ? ` in response to ${url}${actor && ` (by \`${actor}\`)`}` : '';
}

function formatChoices({ manual }: ProposalText, build: Footer['build']): string {
  const decline = '- **To decline**, close this issue. The same text is not proposed again.';
  if (build === undefined)
    return manual
      ? `- **To accept**, make the changes above yourself, then close this issue.\n${decline}`
      : 'Close this issue when you no longer need it.';
  const accept = [
    `- **To accept**, comment \`/mindmesh ok ${build.code}\` (requires write permission).`,
    `mindmesh then makes the change, runs the tests, and opens a draft pull request into \`${build.branch}\` for you to review.`,
    ...(manual ? ['It omits the part "To do by hand": close this issue when that is done too.'] : []),
    ...build.after.map((number) => `The pull request for #${number} must be merged or closed first.`),
  ];
  return `${accept.join(' ')}\n${decline}`;
}

/** Returns the approval code that the footer of an issue shows. */
export function parseApprovalCode(body: string): string | undefined {
  return /`\/mindmesh ok ([0-9a-f]+)`/.exec(body.slice(withoutFooter(body).length))?.[1];
}

export function withoutFooter(body: string): string {
  const end = body.lastIndexOf(FOOTER_START);
  return end < 0 ? body : body.slice(0, end);
}

/** Ignores the title and the line breaks, which a model changes when it repeats a text. */
export function digestContent(proposal: ProposalText, { output }: Manifest): string {
  const text = formatContent(proposal);
  return computeDigest([output, text.replaceAll('\u200b', '').replaceAll(/\s+/g, ' ').trim()], STAMP_DIGITS);
}
