import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadGuidelines, MAX_AGENT_CHARS } from '../../../../../agents/repository/briefing/guidelines.ts';
import { MAX_UNSORTED_CHARS, selectRelevant } from '../../../../../agents/repository/briefing/relevant-rules.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { Checkout } from '../../../../support/checkout.ts';

const CHANGED = ['src/cart/total.ts'];
const TREE = '```\nsrc/\n├── cart/  # The cart\n└── mail/  # Letters\n```';

test('briefing / relevant rules / inventories are omitted, except for rules and changed paths', () => {
  const text = [
    `## Layout\n${TREE}`,
    '## Files\n- `src/cart/` - The cart\n- `src/mail/` - Letters\n  and parcels\n- `src/api.ts` - Do not edit',
    '## Tools\nThese exist:\n- `npm run seed` - Sample data',
    '## Dependencies\n- zod for schemas\n- Use luxon for dates',
  ].join('\n');
  assert.equal(
    selectRelevant(text, CHANGED),
    '## Files\n- `src/cart/` - The cart\n- `src/api.ts` - Do not edit\n## Dependencies\n- Use luxon for dates',
  );
});

test('briefing / relevant rules / a rule that looks like an inventory stays', () => {
  for (const text of [
    'Never import these:\n- `src/old/` - The first shop',
    '## Do not edit\n- `src/old/` - The first shop',
    '## Conventions\n- `src/mail/`: one class for each letter',
    `Each package must look like this:\n\n${TREE}`,
    '## Geld\nBeträge sind ganze Cent.',
  ]) {
    assert.equal(selectRelevant(text, CHANGED), text);
  }
  assert.match(selectRelevant(TREE.replace('Letters', 'Never log addresses'), CHANGED), /^\S+ mail\/ .*addresses$/);
});

test('briefing / relevant rules / a long text has rules first, then changed paths, and no other parts', () => {
  const story = 'The shop sells tea. '.repeat(MAX_UNSORTED_CHARS / 20).trim();
  const text = [
    `# Shop\n## History\n${story}`,
    '## Mail\n`src/mail/send.ts` sends letters.\n### Retries\nNever send twice.',
    '## Cart\n`total.ts` adds prices.',
  ].join('\n');
  assert.equal(
    selectRelevant(text, CHANGED),
    `## Mail > Retries\nNever send twice.\n## Cart\n\`total.ts\` adds prices.\n## History\n${story}`,
  );
});

test('briefing / relevant rules / truncation takes descriptions, and an author keeps inventories', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.ts': '' });
  const text = `## Layout\n${TREE}\n## History\n${'The shop sells tea.\n'.repeat(MAX_AGENT_CHARS / 10)}## Style\nTabs.`;
  const forge = new MemoryForge({ files: { 'AGENTS.md': text } });
  const load = async (reader: 'author' | 'reviewer') =>
    (await loadGuidelines(CHANGED, checkout.toToolContext(), forge, reader)).documents[0]?.text ?? '';
  assert.match(await load('reviewer'), /^=== AGENTS\.md\n## Style\nTabs\.\n## History\n/);
  assert.match(await load('author'), /Letters/);
});
