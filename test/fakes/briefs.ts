import type { ConversationRecord } from '../../protocols/records/agent-records.ts';
import type { Brief } from '../../protocols/work/proposal.ts';
import { issueTextHash } from '../../roles/policy/text-hash.ts';
import { conversationRecord } from './agent-records.ts';

export const BRIEF_TEXT = {
  title: 'A mean of numbers',
  body: `Beside the sum.\n\n<!-- mindmesh:hops=1 key=mm-${'0'.repeat(20)} proposal=0123 -->`,
};
export const BRIEF_HASH = issueTextHash(BRIEF_TEXT);
const DIGEST = 'd1'.repeat(20);
export const BRIEF_WAIVERS = [{ digest: DIGEST, repositories: ['acme/*'] }];

/** The conversation that a general records for its issue in acme/app. */
export function briefRecord(fields: Partial<Brief> = {}, issueNumber = 9): ConversationRecord {
  const brief = { general: 'upgrade-general', digest: DIGEST, textHash: BRIEF_HASH, base: 'trunk', ...fields };
  const issue = { conversationId: `acme/app#${issueNumber}`, issueNumber, textHash: BRIEF_HASH, text: 'The brief.' };
  return conversationRecord(1, { ...issue, status: 'ready_for_dev', analysis: { brief } });
}
