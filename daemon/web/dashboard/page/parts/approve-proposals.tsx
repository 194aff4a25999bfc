import { UNDECIDED } from '#protocols/display/seen-state.ts';
import type { ProposalNote } from '#protocols/work/proposal.ts';
import { runAction } from '../actions.ts';
import { hasRole } from '../me.ts';
import { useQuery } from '../use-query.ts';
import { ActionButton } from './action-button.tsx';
import { ApprovalText } from './approval-text.tsx';
import { count } from './format.ts';
import { Link } from './link.tsx';
import { QueryResult } from './query-result.tsx';

interface ApproveProposalsProps {
  readonly proposals: readonly ProposalNote[];
  /** An issue with the hash of its text, or a campaign with its approval code. */
  readonly subject: string;
  readonly hash: string;
  readonly children: string;
}

/** A button that shows the texts, and approves exactly those. */
export function ApproveProposals({ proposals, subject, hash, children }: ApproveProposalsProps) {
  if (!hasRole('operator')) return null;
  const what = proposals.length === 1 ? `the proposal ${proposals[0]?.subject}` : count(proposals.length, 'proposal');
  return (
    <ActionButton
      confirm={`The developer builds ${what}, and opens a draft${proposals.length === 1 ? '' : ' for each'}.`}
      shown={<Texts proposals={proposals} />}
      run={(_, seen = UNDECIDED) =>
        runAction('approve', { subject, hash, seen, verdict: 'approved' }, `Approved ${what}.`)
      }
    >
      {children}
    </ActionButton>
  );
}

/** The texts stay while the person reads them, and decides whether to overrule a colleague. */
const ONCE = { changes: () => false };

const OUTDATED = { text: '*This proposal has changed, or has been decided. Go back to see its state.*' };

function Texts({ proposals }: Pick<ApproveProposalsProps, 'proposals'>) {
  return (
    <QueryResult asked={useQuery('approvals', { limit: 1_000 }, ONCE)}>
      {(lines) =>
        proposals.map(({ subject, textHash, url }) => (
          <section key={subject}>
            <h3>
              <Link to={url}>{subject}</Link>
            </h3>
            <ApprovalText
              {...(lines.find((line) => line.subject === subject && line.textHash === textHash) ?? OUTDATED)}
            />
          </section>
        ))
      }
    </QueryResult>
  );
}
