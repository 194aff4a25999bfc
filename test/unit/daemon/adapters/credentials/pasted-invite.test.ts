import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatInvite } from '../../../../../daemon/adapters/credentials/invites.ts';
import { describeInvalidInvite, parseInvite } from '../../../../../daemon/adapters/credentials/pasted-invite.ts';
import { parseOptions } from '../../../../../scripts/bootstrap/options.ts';

const LINK = { url: 'http://10.0.0.5:8090/enrol', token: `-_${'t'.repeat(41)}`, root: `${'r'.repeat(41)}_A` };
const INVITE = formatInvite(LINK);

const wrap = (width: number, lineBreak: string) =>
  INVITE.match(new RegExp(`.{1,${width}}`, 'g'))?.join(lineBreak) ?? '';

const PASTED: Readonly<Record<string, string>> = {
  'as printed': INVITE,
  'from a file': `\uFEFF${INVITE}\r\n`,
  'in angle brackets': `<${INVITE}>`,
  'in backticks': `\`${INVITE}\``,
  'in a code block': `\`\`\`sh\nmindmesh join ${INVITE}\n\`\`\``,
  'in quotes': `"${INVITE}"`,
  'in typographic quotes': `“${INVITE}”`,
  'in a sentence with another URL': `See https://example.org/#join, and use ${INVITE}.`,
  'after the prompt of root': `root@worker:~# mindmesh join ${INVITE} --data-dir data`,
  'in the command for Helm': `helm upgrade --set org.invite='${INVITE}' && kubectl exec`,
  'as a Markdown link': `[${INVITE}](${INVITE})`,
  'with the escapes of Markdown': INVITE.replaceAll('_', '\\_'),
  'with an encoded #': INVITE.replace('#', '%23'),
  'with zero-width spaces': wrap(10, '\u200b'),
  'in a quoted mail': `> ${wrap(72, '\r\n> ')}\r\n> Thanks`,
  'in a box': `│ ${wrap(60, ' │\n│ ')} │`,
  'with continued lines': wrap(50, ' \\\n  '),
};
for (const [how, text] of Object.entries(PASTED)) {
  test(`pasted invite / is found ${how}`, () => assert.deepEqual(parseInvite(text), LINK));
}

test('pasted invite / is found wherever its lines are wrapped', () => {
  for (let width = 1; width < INVITE.length; width++) assert.deepEqual(parseInvite(wrap(width, '\n  ')), LINK);
});

const REJECTED: readonly (readonly [what: string, text: string, advice: RegExp])[] = [
  ['nothing', '', /expected URL#TOKEN\.KEY/],
  ['a placeholder', '<INVITE>', /expected URL#TOKEN\.KEY/],
  ['the variable of a missing Secret', '$(INVITE)', /create the Secret/],
  ['only the URL', LINK.url, /part from # on is missing/],
  ['only its end', INVITE.slice(2), /URL is missing/],
  ['another scheme', INVITE.replace('http', 'ftp'), /URL is missing/],
  ['an impossible port', INVITE.replace('8090', '80900'), /URL is missing or damaged/],
  ['its first line', INVITE.slice(0, 80), /truncated, with 53 of 87 characters/],
  ['one character too few', `<${INVITE.slice(0, -1)}>`, /truncated, with 86 of 87 characters/],
  ['a truncated key before a word', `${INVITE.slice(0, -2)} please`, /Copy it again/],
  ['one character too many', `${INVITE}x`, /altered/],
  ['a typographic dash', INVITE.replace('-', '–'), /altered/],
  ['two invites', `${INVITE}\n${formatInvite({ ...LINK, token: 'u'.repeat(43) })}`, /several invites/],
];
for (const [what, text, advice] of REJECTED) {
  test(`pasted invite / ${what} is rejected with advice, and is not repeated`, () => {
    assert.equal(parseInvite(text), undefined);
    assert.match(describeInvalidInvite(text), advice);
    assert.doesNotMatch(describeInvalidInvite(text), /ttt|rrr/);
  });
}

test('pasted invite / the install script stores only the invite, and gives the same advice', () => {
  assert.equal(parseOptions(['acme', '--join', `mindmesh join <${wrap(80, '\n')}>.`]).invite, INVITE);
  assert.throws(
    () => parseOptions(['acme', '--join', INVITE.slice(0, 80)]),
    /--join is not an invite: it is truncated/,
  );
});
