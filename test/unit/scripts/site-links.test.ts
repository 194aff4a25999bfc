import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SiteLinks } from '../../../scripts/check/site/links.ts';

function siteWith(html: string): SiteLinks {
  return new SiteLinks(
    new Map([
      ['index.html', '<h1 id="manual">Manual</h1>'],
      ['assets/review.png', undefined],
      ['tutorials/first.html', `<h2 id="1-install">Install</h2>${html}`],
    ]),
  );
}

const LINKS = [
  { link: '#1-install', isDead: false },
  { link: './../#manual', isDead: false },
  { link: '/mindmesh/index.html', isDead: false },
  { link: '/mindmesh/assets/review.png', isDead: false },
  { link: 'https://example.org/other.html#gone', isDead: false },
  { link: '#manual', isDead: true },
  { link: './second.html', isDead: true },
  { link: './../index.html#gone', isDead: true },
  { link: '/index.html', isDead: true },
  { link: './../../CONTRIBUTING.html', isDead: true },
];

for (const { link, isDead } of LINKS) {
  test(`scripts / site / ${link} is ${isDead ? 'dead' : 'alive'}`, () => {
    for (const html of [`<p><a href="${link}">here</a></p>`, `<img src="${link}">`]) {
      assert.deepEqual(siteWith(html).findDeadLinks('/mindmesh/'), isDead ? [`docs/tutorials/first.md: ${link}`] : []);
    }
  });
}

test('scripts / site / a message that cites a missing page or heading is reported', () => {
  const alive = 'See docs/index.md. (docs/tutorials/first.md#1-install), or example.org/docs/other.md';
  assert.deepEqual(siteWith('').findDeadCitations(`${alive}, docs/gone.md and [this](../../docs/index.md#gone).`), [
    'docs/gone.md',
    'docs/index.md#gone',
  ]);
});
