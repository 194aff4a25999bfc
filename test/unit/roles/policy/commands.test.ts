import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommentCommand, isAddressed, parseCommands } from '../../../../roles/policy/commands.ts';

const HASH = '1f0c9a2b'.repeat(8);

const SAID: readonly { id: string; text: string; commands: readonly CommentCommand[] }[] = [
  { id: 'ok', text: '/mindmesh ok', commands: [{ name: 'ok' }] },
  { id: 'ok with a short hash', text: '/mindmesh ok 1F0C9A2', commands: [{ name: 'ok', hash: '1f0c9a2' }] },
  { id: 'ok with a whole hash', text: `/mindmesh ok ${HASH}`, commands: [{ name: 'ok', hash: HASH }] },
  { id: 'within a comment', text: 'Looks good.\r\n\r\n/mindmesh ok\r\nThanks!', commands: [{ name: 'ok' }] },
  { id: 'ok anyway', text: '/mindmesh ok anyway', commands: [{ name: 'ok', isAnyway: true }] },
  {
    id: 'ok anyway, with a code',
    text: '/mindmesh ok 1F0C9A2  anyway',
    commands: [{ name: 'ok', hash: '1f0c9a2', isAnyway: true }],
  },
  { id: 'deny', text: '/mindmesh deny', commands: [{ name: 'deny' }] },
  {
    id: 'deny with a hash and a reason',
    text: '/mindmesh deny 1f0c9a2 not before  the release',
    commands: [{ name: 'deny', hash: '1f0c9a2', reason: 'not before the release' }],
  },
  {
    id: 'deny with a reason alone',
    text: '/mindmesh deny not now',
    commands: [{ name: 'deny', reason: 'not now' }],
  },
  {
    id: 'pause, then resume',
    text: '/mindmesh pause\n/mindmesh resume',
    commands: [{ name: 'pause' }, { name: 'resume' }],
  },
  { id: 'cancel, tabs around', text: '/mindmesh\tcancel\t', commands: [{ name: 'cancel' }] },
  {
    id: 'steer says all that follows',
    text: '/mindmesh steer keep `the API` as it is <b>',
    commands: [{ name: 'steer', text: 'keep `the API` as it is <b>' }],
  },
  { id: 'review', text: '/mindmesh review', commands: [{ name: 'review', isFull: false }] },
  {
    id: 'review by specialists',
    text: '/mindmesh review Security, `qa` security-general',
    commands: [{ name: 'review', isFull: false, specialists: ['security-general', 'quality-assurance-general'] }],
  },
  { id: 'review by a general that is no specialist', text: '/mindmesh review security developer', commands: [] },
  { id: 'review of the whole change', text: '/mindmesh review full ', commands: [{ name: 'review', isFull: true }] },
  { id: 'why', text: '/mindmesh why', commands: [{ name: 'why' }] },
  { id: 'after code that has ended', text: '```\ncode\n```\n/mindmesh ok', commands: [{ name: 'ok' }] },
  { id: 'after code within a line', text: 'as `this` says\n/mindmesh ok', commands: [{ name: 'ok' }] },
  { id: 'after a hidden comment in one line', text: '<!-- note -->\n/mindmesh ok', commands: [{ name: 'ok' }] },
  { id: 'at most five', text: '/mindmesh ok\n'.repeat(9), commands: Array.from({ length: 5 }, () => ({ name: 'ok' })) },
];
for (const { id, text, commands } of SAID) {
  test(`policy / commands / ${id}`, () => assert.deepEqual(parseCommands(text), commands));
}

const NOTHING: readonly { id: string; text: string }[] = [
  { id: 'a quote', text: '> /mindmesh ok' },
  { id: 'a quote in a quote, indented', text: '  >> /mindmesh ok' },
  { id: 'a fence', text: '```\n/mindmesh ok\n```' },
  { id: 'a fence with a language', text: '~~~sh\n/mindmesh ok\n~~~' },
  { id: 'a fence that never ends', text: '```\n/mindmesh ok' },
  { id: 'a fence that a shorter one does not end', text: '````\n```\n/mindmesh ok\n````' },
  { id: 'a fence that another kind does not end', text: '```\n~~~\n/mindmesh ok' },
  { id: 'a fence whose end has more on its line', text: '```\n``` sh\n/mindmesh ok' },
  { id: 'indented code', text: '    /mindmesh ok' },
  { id: 'a tab before it', text: '\t/mindmesh ok' },
  { id: 'a list', text: '- /mindmesh ok' },
  { id: 'code within a line', text: 'write `/mindmesh ok`' },
  { id: 'code over several lines', text: 'write `this\n/mindmesh ok\nand` that' },
  { id: 'a hidden comment', text: 'Nice.\n<!--\n/mindmesh ok\n-->' },
  { id: 'a hidden comment that never ends', text: '<!-- x\n/mindmesh ok' },
  { id: 'one that begins behind another', text: '<!-- a --> <!--\n/mindmesh ok\n-->' },
  { id: 'a hidden comment within a line', text: '<!-- /mindmesh ok -->' },
  { id: 'preformatted text', text: '<pre>\n/mindmesh ok\n</pre>' },
  { id: 'a script', text: '<SCRIPT type="x">\n/mindmesh ok\n</SCRIPT>' },
  { id: 'in the middle of a line', text: 'say /mindmesh ok' },
  { id: 'other letters that look the same', text: '/mindmеsh ok' },
  { id: 'a letter of no width in it', text: '/mind\u200bmesh ok' },
  { id: 'another case', text: '/Mindmesh OK' },
  { id: 'words behind ok', text: '/mindmesh ok with me' },
  { id: 'a hash that is too short', text: '/mindmesh ok 1f0c9a' },
  { id: 'a hash that is none', text: '/mindmesh ok mainline' },
  { id: 'a hash that is too long', text: `/mindmesh ok ${HASH}0` },
  { id: 'a name in place of a hash', text: '/mindmesh ok #7' },
  { id: 'words behind pause', text: '/mindmesh pause for a week' },
  { id: 'words behind review', text: '/mindmesh review the tests' },
  { id: 'words behind why', text: '/mindmesh why not' },
  { id: 'nothing to say', text: '/mindmesh steer  ' },
  { id: 'an unknown word', text: '/mindmesh merge' },
  { id: 'no word', text: '/mindmesh' },
  { id: 'one word', text: '/mindmeshok' },
  { id: 'nothing', text: '' },
];
for (const { id, text } of NOTHING) {
  test(`policy / commands / no command: ${id}`, () => assert.deepEqual(parseCommands(text), []));
}

/** How GitHub shows a comment. `gfm`: the section of https://github.github.com/gfm/ that says so. */
const AS_SHOWN: readonly { id: string; gfm: string; text: string; isCommand: boolean }[] = [
  { id: 'directly below a quote', gfm: '5.1', text: '> It works.\n/mindmesh ok', isCommand: false },
  {
    id: 'directly below a quote in a quote',
    gfm: '5.1',
    text: '> > It works.\n> Yes.\n/mindmesh ok',
    isCommand: false,
  },
  { id: 'a blank line after a quote', gfm: '5.1', text: '> It works.\n\n/mindmesh ok', isCommand: true },
  { id: 'directly below quoted code', gfm: '5.1', text: '> ```\n> run\n> ```\n/mindmesh ok', isCommand: true },
  { id: 'after a backtick without a partner', gfm: '6.3', text: 'Don`t wait.\n/mindmesh ok', isCommand: true },
  { id: 'after backticks of other lengths', gfm: '6.3', text: 'a ` b `` c\n/mindmesh ok', isCommand: true },
  { id: 'after an escaped backtick', gfm: '6.1', text: 'a \\` b\n/mindmesh ok\nc ` d', isCommand: true },
  { id: 'between two backticks', gfm: '6.3', text: 'a ` b\n/mindmesh ok\nc ` d', isCommand: false },
  { id: 'backticks in two paragraphs', gfm: '6.3', text: 'a ` b\n\n/mindmesh ok\n\nc ` d', isCommand: true },
  { id: 'indented within a paragraph', gfm: '4.4', text: 'Fine:\n    /mindmesh ok', isCommand: true },
  { id: 'indented after a blank line', gfm: '4.4', text: 'Fine:\n\n    /mindmesh ok', isCommand: false },
  { id: 'up to three spaces before it', gfm: '4.8', text: '   /mindmesh ok', isCommand: true },
  { id: 'a fence within a list item', gfm: '5.2', text: '- a\n  ```\n  /mindmesh ok\n  ```', isCommand: false },
  {
    id: 'after a list item that ended its fence',
    gfm: '5.2',
    text: '- a\n  ```\n  b\n\n/mindmesh ok',
    isCommand: true,
  },
  { id: 'directly below a list', gfm: '5.2', text: '- tested\n- read\n/mindmesh ok', isCommand: true },
  { id: 'behind a number', gfm: '5.2', text: '1. /mindmesh ok', isCommand: false },
  { id: 'directly below a table', gfm: '4.10', text: '| a |\n|---|\n| b |\n/mindmesh ok', isCommand: false },
  { id: 'a blank line after a table', gfm: '4.10', text: '| a |\n|---|\n| b |\n\n/mindmesh ok', isCommand: true },
  { id: 'above a line of dashes', gfm: '4.3', text: '/mindmesh ok\n--\nAda', isCommand: true },
  { id: 'a heading', gfm: '4.2', text: '# /mindmesh ok', isCommand: false },
  { id: 'struck out', gfm: '6.5', text: '~~Good.\n/mindmesh ok\nBye.~~', isCommand: false },
  { id: 'the text of a link', gfm: '6.6', text: '[see\n/mindmesh ok\nthere](https://x.example)', isCommand: false },
  { id: 'brackets that are no link', gfm: '6.6', text: '[see\n/mindmesh ok\nthere]', isCommand: true },
  { id: 'the title of a link', gfm: '6.6', text: '[a](b "\n/mindmesh ok\n")', isCommand: false },
  { id: 'the text of an image', gfm: '6.7', text: '![a\n/mindmesh ok\n](b.png)', isCommand: false },
  { id: 'the title of a definition', gfm: '4.7', text: '[a]: b "\n/mindmesh ok\n"', isCommand: false },
  { id: 'below a definition', gfm: '4.7', text: '[a]: b\n/mindmesh ok', isCommand: true },
  { id: 'an attribute', gfm: '6.10', text: 'a <b title="\n/mindmesh ok\n">c</b>', isCommand: false },
  { id: 'an attribute after a form feed', gfm: '6.10', text: 'a <b\ftitle="\n/mindmesh ok\n">', isCommand: false },
  { id: 'a comment that never ends within a line', gfm: '6.10', text: 'a <!-- b\n/mindmesh ok', isCommand: true },
  {
    id: 'after a hidden comment over blank lines',
    gfm: '4.6',
    text: '<!--\n\na\n\n-->\n/mindmesh ok',
    isCommand: true,
  },
  { id: 'an HTML block', gfm: '4.6', text: '<div>\n/mindmesh ok\n</div>', isCommand: false },
  {
    id: 'a paragraph between tags that only place it',
    gfm: '4.6',
    text: '<div>\n\n/mindmesh ok\n\n</div>',
    isCommand: true,
  },
  { id: 'folded', gfm: '4.6', text: '<details>\n\n/mindmesh ok\n\n</details>', isCommand: false },
  { id: 'after something folded', gfm: '4.6', text: '<details>\n\na\n\n</details>\n\n/mindmesh ok', isCommand: true },
  { id: 'quoted by tags', gfm: '4.6', text: '<blockquote>\n\n/mindmesh ok\n\n</blockquote>', isCommand: false },
  { id: 'code by tags', gfm: '6.10', text: 'a <code>b\n/mindmesh ok\n</code>', isCommand: false },
];
for (const { id, gfm, text, isCommand } of AS_SHOWN) {
  test(`policy / commands / as GitHub shows it: ${id} (GFM ${gfm})`, () => {
    assert.deepEqual(parseCommands(text), isCommand ? [{ name: 'ok' }] : []);
    assert.equal(isAddressed(text), isCommand);
  });
}

/** GitHub's own, without a specification: https://docs.github.com/en/get-started/writing-on-github */
test('policy / commands / a footnote goes on below its first line', () => {
  for (const note of ['note', 'a longer note']) {
    assert.deepEqual(parseCommands(`a[^1]\n\n[^1]: ${note}\n/mindmesh ok`), []);
    assert.deepEqual(parseCommands(`a[^1]\n[^1]: ${note}\n\n/mindmesh ok`), [{ name: 'ok' }]);
  }
});
