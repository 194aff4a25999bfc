import assert from 'node:assert/strict';
import { test } from 'node:test';
import { excerptGuide } from '../../../../../agents/repository/briefing/contributing-guide.ts';
import { loadGuidelines, MAX_AGENT_CHARS } from '../../../../../agents/repository/briefing/guidelines.ts';
import { omitProcess } from '../../../../../agents/repository/briefing/process-rules.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { Checkout } from '../../../../support/checkout.ts';

test('briefing / process / sections and paragraphs about process are omitted, and named', () => {
  const text = [
    '# Shop\n- Amounts are whole cents.\n- Run `npm run lint` before you commit.\n- Ask the user before you delete a file.',
    '## Setup\nYou need these:\n\n1. Install Node.\n2. Clone the repository.\n\n```sh\n# Start it\n\nnpm start\n```',
    '## Git workflow\n### Messages\nCommit messages must be imperative.',
    '## Pull requests\n- Keep PRs small.\n- Every fix needs a regression test.',
    '## Releasing\nPush a tag.',
  ].join('\n');
  assert.deepEqual(omitProcess(text), {
    text: '# Shop\n- Amounts are whole cents.\n## Git workflow\n## Pull requests\n- Every fix needs a regression test.',
    note: '[Omitted as rules about process: Setup, Messages, Releasing, 3 paragraphs.]',
  });
});

const RULES_ABOUT_CODE = [
  '## Branch coverage\nCover both sides of a branch.',
  '## Transactions\nCommit before you publish to the queue.',
  '## Release builds\nNo assertion may run in a release.',
  '## Workflow\nStore money in cents.',
  '## Commands\nEach command lives in `cmd/`, and starts with a verb.',
  '## Setup\nNever commit secrets.',
  '## Development\n### Error handling\nWrap what you get from git.',
  '## Building\nAfter changing the schema, run `make generate`.',
  '## Commits\nRun `make`. Keep handlers idempotent, always.',
  '## Style\nQuote everything:\n\n```sh\nrm "$file"\n```',
  '## Pull requests\nDo not change the CI configuration in a PR.',
  '## Freigabe\nNie ohne Prüfung.',
];

test('briefing / process / rules about code stay under any heading, and so does what is unclear', () => {
  for (const text of RULES_ABOUT_CODE) assert.deepEqual(omitProcess(text), { text, note: '' });
});

test('briefing / process / a guide loses its commands, and keeps rules about code from its other sections', () => {
  const guide = [
    '## Running tests\n```sh\nmake test\n```',
    '## Style\nUse tabs.',
    '## Error reporting\nThanks for reading.\n\nAn error must name its file.',
  ].join('\n');
  assert.equal(
    excerptGuide(guide, 1_000, false).text,
    '## Style\nUse tabs.\n## Error reporting\nAn error must name its file.\n[Omitted sections: Running tests.]',
  );
});

test('briefing / process / takes none of the limit for a reviewer, and stays for an author', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.ts': '' });
  const commands = '- `npm run build` builds it.\n'.repeat(MAX_AGENT_CHARS / 20);
  const forge = new MemoryForge({ files: { 'AGENTS.md': `## Commands\n${commands}## Style\nUse tabs.` } });
  const load = (reader: 'author' | 'reviewer') => loadGuidelines(['a.ts'], checkout.toToolContext(), forge, reader);
  const { documents, caveats } = await load('reviewer');
  assert.deepEqual(
    [documents[0]?.text, caveats],
    ['=== AGENTS.md\n## Style\nUse tabs.\n[Omitted as rules about process: Commands.]', []],
  );
  assert.match((await load('author')).documents[0]?.text ?? '', /npm run build/);
});
