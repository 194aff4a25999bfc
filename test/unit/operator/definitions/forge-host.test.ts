import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addForgeHost } from '../../../../operator/definitions/forge-host.ts';
import { listOnlyHosts } from '../../../../operator/names/forge-hosts.ts';

const HOST = 'git.acme.test';
const general = (list: string) => `---\nwhen:\n  events: manual # acme/a\n  repositories: ${list}\n---\nRead acme/a.\n`;

// A plus sign marks where the host is added.
for (const [id, name, text] of [
  ['names and exclusions', 'a.md', general('[+acme/*, "!+acme/old"]')],
  ['a block list', 'a.md', general("\n    - '+acme/a'")],
  ['complete patterns', 'a.md', general(`["*", "**/a", ${HOST}/**, ${HOST}/acme/a, "https://github.com/acme/a"]`)],
  ['an invalid file', 'a.md', general('[acme/a')],
  [
    'routes',
    'routes.yaml',
    'paused: [+acme/a]\nroutes:\n  - { match: { repository: +acme/b, branch: release/* }, generals: [security] }\n',
  ],
] as const) {
  test(`forge host / ${id}`, () => {
    assert.equal(addForgeHost({ name, text: text.replaceAll('+', '') }, [HOST]).text, text.replaceAll('+', `${HOST}/`));
  });
}

test('forge host / is not added if the mesh has another forge', () => {
  const [gitea, file] = [{ forges: [HOST] }, { name: 'a.md', text: general('[acme/*]') }];
  for (const hosts of [
    listOnlyHosts([gitea, { asksGitHub: true }], []),
    listOnlyHosts([gitea], ['globex/app']),
    listOnlyHosts([gitea, { forges: ['git.globex.test'] }], []),
  ])
    assert.equal(addForgeHost(file, hosts), file);
});
