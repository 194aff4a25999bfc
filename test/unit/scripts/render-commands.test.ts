import assert from 'node:assert/strict';
import test from 'node:test';
import { COMMANDS } from '../../../daemon/commands/cli/commands.ts';
import { toMarkdown } from '../../../daemon/node/config/markdown.ts';
import { renderCommands } from '../../../scripts/generate/render/commands.ts';

const PAGE = renderCommands();

function findSection(heading: string): string {
  return PAGE.split(/^#{2,3} /m).find((section) => section.startsWith(`${heading}\n`)) ?? '';
}

/** Replaces the link to a group of common options with the options that the page lists for it. */
function expandGroup(section: string): string {
  return section.replace(
    /\[(\w+ options)\]\(#common-options\)/,
    (_, group: string) => new RegExp(`^\\| ${group} \\| (.*)`, 'm').exec(findSection('Common options'))?.[1] ?? '',
  );
}

test('scripts / commands / every command has a section with its arguments, options and examples', () => {
  const missing = COMMANDS.flatMap(({ name, operands = [], options = [], examples = [], takesConfig }) => {
    const section = expandGroup(findSection(`mindmesh ${name}`));
    const patterns = [
      ...operands.map((operand) => `^\\| \`${operand.name.toUpperCase()}\` `),
      ...options.map((option) => `^(\\| \`(-\\w, )?|This command takes .*\`)--${option.name}[ \`]`),
    ];
    const texts = [
      `\`\`\`text\nmindmesh ${name}`,
      ...examples.map(([line]) => line),
      ...(takesConfig ? ['configuration.md#flags'] : []),
    ];
    return [
      ...patterns.filter((pattern) => !new RegExp(pattern, 'm').test(section)),
      ...texts.filter((text) => !section.includes(text)),
    ].map((what) => `${name}: ${what}`);
  });
  assert.deepEqual(missing, []);
});

test('scripts / commands / every command is linked from the overview or from its parent', () => {
  const unlinked = COMMANDS.filter(({ name }) => !PAGE.includes(`](#mindmesh-${name.replaceAll(' ', '-')})`));
  assert.deepEqual(unlinked, []);
});

test('scripts / commands / a common option is described once', () => {
  assert.match(findSection('Common options'), /^\| `--api-url URL` \| URL of a remote daemon/m);
  assert.equal(PAGE.split('`--api-url URL`').length, 2);
});

test('scripts / commands / help texts become Markdown, and their code spans stay as they are', () => {
  assert.equal(
    toMarkdown('Pass --url http://a:1/b or $URL, {a: b}, not acme/* or <x>: `a --b *`. See docs/runs.md#jobs.'),
    'Pass `--url` `http://a:1/b` or `$URL`, `{a: b}`, not acme/\\* or \\<x>: `a --b *`. See [runs.md#jobs](runs.md#jobs).',
  );
});
