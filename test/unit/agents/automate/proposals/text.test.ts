import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatContent, formatIssueBody, sanitizeProposal } from '../../../../../agents/automate/proposals/text.ts';
import { splitManualWork } from '../../../../../protocols/work/proposal.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const PROPOSAL = { title: 'Upgrade', text: 'Edit the README.', manual: '```diff\n--- a/ci.yml\n+++ b/ci.yml\n```' };

test('proposal text / work for a person stays apart if a model repeats it in either field', () => {
  const { title, text } = PROPOSAL;
  for (const repeated of [
    { title, text: formatContent(PROPOSAL) },
    { title, text, manual: formatContent({ ...PROPOSAL, text: '' }) },
    { ...PROPOSAL, text: formatContent(PROPOSAL) },
  ])
    assert.deepEqual(sanitizeProposal(repeated, 'acme/app', maskSecrets), PROPOSAL);
});

test('proposal text / the developer gets all but the work for a person, also after an edit in a browser', () => {
  const body = `${formatIssueBody(PROPOSAL, { general: 'upgrade' })}\n\nEdit the guide too.`;
  for (const each of [body, body.replaceAll('\n', '\r\n')]) {
    const { text, manual = '' } = splitManualWork(each);
    const [forDeveloper, forPerson] = [text, manual].map((part) => part.match(/README|b\/ci\.yml|the guide/g));
    assert.deepEqual([forDeveloper, forPerson], [['README', 'the guide'], ['b/ci.yml']]);
  }
});
