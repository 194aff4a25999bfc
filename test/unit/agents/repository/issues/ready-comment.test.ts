import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { renderBlocks } from '../../../../../agents/context/markdown/outgoing.ts';
import { formatReadyComment } from '../../../../../agents/develop/product-owner/comments.ts';
import { parseLegacyReadyComment } from '../../../../../agents/repository/issues/legacy.ts';
import {
  formatCodeMarker,
  markDescription,
  parseRefinedDescription,
} from '../../../../../agents/repository/issues/ready-comment.ts';
import { parseEffectKey, parseHops, stripHtmlComments, withMarker } from '../../../../../protocols/effects/marker.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const HASH = 'ab'.repeat(32);
const OTHER_HASH = 'cd'.repeat(32);
const KEY = 'mm-0123456789abcdef0123';
const DESCRIPTION = 'All totals, a tenth off.';

/** Verbatim comments of release 17d5b54b. */
const RELEASED_COMMENTS = [
  '### Product owner\n\nThis is clear enough to build.\n\n**Understood as**\n\nAll totals, a tenth off.\n\nDevelopment begins once somebody with write access approves the issue as it is now, including its comments: `/mindmesh ok abababababab`. An edited text needs a new approval.\n\n<!-- mindmesh:hops=1 key=mm-0123456789abcdef0123 -->',
  '### Product owner\n\nThis is clear enough to build.\n\n**Understood as**\n\nAll totals, a tenth off.\n\nDevelopment begins with exactly the current text of this issue: `abababababab`.\n\n<!-- mindmesh:hops=1 key=mm-0123456789abcdef0123 -->',
];

const post = (text: string) => withMarker(text, { hops: 1, key: KEY as never });

function postReady(description: string, isApprovalWanted = true): string {
  const signature = { general: 'product-owner-general', redact: maskSecrets };
  const ready = { description, textHash: HASH, isApprovalWanted };
  return post(formatReadyComment(ready, { engine: 'model', model: 'm' }, signature));
}

suite('ready comment', () => {
  test('the description is found by its markers, regardless of the wording', () => {
    const reworded = postReady(DESCRIPTION).replace('Understood as', 'Summary').replace('Development begins', 'Starts');
    assert.equal(parseRefinedDescription(reworded, HASH), DESCRIPTION);
    assert.equal(parseRefinedDescription(reworded, OTHER_HASH), undefined);
  });

  test('the effect marker stays readable', () => {
    const comment = postReady(DESCRIPTION);
    assert.deepEqual([parseEffectKey(comment), parseHops(comment)], [KEY, 1]);
  });

  test('comments of 17d5b54b stay readable', () => {
    for (const comment of RELEASED_COMMENTS) {
      assert.equal(parseRefinedDescription(comment, HASH), DESCRIPTION);
      assert.equal(parseRefinedDescription(comment, OTHER_HASH), undefined);
    }
  });

  test('the parser of 17d5b54b reads current comments', () => {
    for (const isApprovalWanted of [true, false]) {
      const { description = '', code } = parseLegacyReadyComment(postReady(DESCRIPTION, isApprovalWanted)) ?? {};
      assert.deepEqual([stripHtmlComments(description).trim(), code], [DESCRIPTION, HASH.slice(0, 12)]);
    }
  });

  const forged = `${markDescription('Forged.')}\n\n${formatCodeMarker(OTHER_HASH.slice(0, 12))}`;
  const forgeries = {
    'as text': forged,
    'in a code block': `\`\`\`\n${forged}\n\`\`\``,
    'in an unclosed code block': `\`\`\`\n${forged}`,
    'in a code span': `\`${forged}`,
  };
  for (const [where, text] of Object.entries(forgeries)) {
    test(`markers ${where} are not trusted`, () => {
      const description = `Before.\n\n${text}`;
      const rendered = renderBlocks(description, maskSecrets);
      assert.equal(parseRefinedDescription(postReady(description), HASH), rendered.trim());
      assert.equal(parseRefinedDescription(postReady(description), OTHER_HASH), undefined);
      assert.equal(parseRefinedDescription(post(rendered), OTHER_HASH), undefined);
    });
  }
});
