import { truncate } from '../../../lib/truncate.ts';
import { computeDigest } from '../../../protocols/ids.ts';
import type { Manifest } from '../../../protocols/manifest.ts';
import { formatCause } from '../../../protocols/work/incomplete.ts';
import type { ProposalText } from '../../../protocols/work/proposal.ts';
import { cleanPlain } from '../../../roles/text/markdown/untrusted.ts';
import type { Redact } from '../../../roles/text/secrets/redact.ts';
import { renderBlocks } from '../../context/markdown/outgoing.ts';
import { stripClosingKeywords, stripDirectives } from '../../develop/developer/names.ts';
import { STAMP_DIGITS } from './stamp.ts';

export const PROPOSAL_LIMITS = { title: 120, text: 12_000 } as const;

const FOOTER_START = '\n\n---\n\nProposed by ';

/** Makes a model's proposal safe to publish (T7). Invisible characters go first, because they can split a secret. */
export function sanitizeProposal({ title, text }: ProposalText, redact: Redact): ProposalText {
  const line = redact(stripDirectives(cleanPlain(title).value))
    .replaceAll(/\s+/g, ' ')
    .trim();
  const blocks = renderBlocks(stripClosingKeywords(cleanPlain(text).value), redact);
  return {
    title: truncate(line, PROPOSAL_LIMITS.title).toWellFormed() || 'Proposal',
    text: blocks.replaceAll(/^([ \t]*)(?=\/mindmesh)/gim, '$1\u200b').toWellFormed(),
  };
}

/** @param partialEvent the event whose task could not check everything */
export function withFooter(text: string, { name, output }: Manifest, partialEvent?: string): string {
  const purpose = output === 'pull-request' ? ' as a brief for the developer agent' : '';
  const warning = partialEvent
    ? `\n\n**It may be incomplete**, because ${formatCause({ cause: 'unchecked' })}. Run \`mindmesh explain ${partialEvent}\` for details.`
    : '';
  return `${text}${FOOTER_START}the general \`${name}\`${purpose}, and written by a model. The general updates this issue unless you edit it. Close it to decline the proposal.${warning}`;
}

export function withoutFooter(body: string): string {
  const end = body.lastIndexOf(FOOTER_START);
  return end < 0 ? body : body.slice(0, end);
}

/** Ignores the title and the line breaks, which a model changes when it repeats a text. */
export function digestContent(text: string, { output }: Manifest): string {
  return computeDigest([output, text.replaceAll('\u200b', '').replaceAll(/\s+/g, ' ').trim()], STAMP_DIGITS);
}
