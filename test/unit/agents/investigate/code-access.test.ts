import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAlertRepository } from '../../../../agents/investigate/alert-repository.ts';
import {
  findListedRepository,
  listCodeRepositories,
  suggestEntry,
} from '../../../../agents/investigate/code/listed.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';

const MEMBERS = [
  memberOf('home', { asksGitHub: true, servesCode: ['acme/*'] }),
  memberOf('gitea', { forges: ['git.example.org'], servesCode: ['git.example.org/shop/orders', 'globex/app'] }),
  memberOf('partner', { org: 'globex', asksGitHub: true, servesCode: ['**'] }),
];
const MESH = { self: cardOf('eu'), roster: { members: () => MEMBERS } };

test('investigator / repository / a URL keeps its host only if that is a Gitea of the mesh', () => {
  const labels = {
    'https://git.example.org/Shop/Orders': 'git.example.org/shop/orders',
    'https://git.example.org:3000/shop/orders.git': 'git.example.org/shop/orders',
    'git@git.example.org:shop/orders.git': 'git.example.org/shop/orders',
    'ssh://git@git.example.org:2222/shop/orders.git': 'git.example.org/shop/orders',
    'git.example.org/shop/orders': 'git.example.org/shop/orders',
    'https://github.com/acme/app/': 'acme/app',
    'https://enterprise.example.org/acme/app': 'acme/app',
    'https://git.example.org/shop': undefined,
    'acme/*': undefined,
    'acme/..': undefined,
  };
  for (const [repository, name] of Object.entries(labels))
    assert.equal(findAlertRepository(alertEvent([{ repository }]), MESH), name, repository);
});

test('investigator / repository / a name selects among those that a node lists and can read, and adds none', () => {
  const names = {
    'Acme/App': 'acme/app',
    'shop/orders': 'git.example.org/shop/orders',
    'git.example.org/acme/app': undefined,
    'shop/billing': undefined,
    'globex/app': undefined,
    'acme/*': undefined,
    'acme/..': undefined,
    'acme/app/../../globex/app': undefined,
    'acme/app%2f..': undefined,
  };
  for (const [name, listed] of Object.entries(names)) assert.equal(findListedRepository(name, MESH), listed, name);
});

test('investigator / repository / the suggested entry works on the forges of the mesh', () => {
  const withEntry = (entry: string) => ({ self: cardOf('eu', { forges: ['git.example.org'], servesCode: [entry] }) });
  const wrong = withEntry('acme/shop');
  assert.deepEqual(listCodeRepositories(wrong), []);
  const entry = suggestEntry('acme/shop', wrong);
  assert.equal(findListedRepository('acme/shop', withEntry(entry)), 'git.example.org/acme/shop');
  assert.equal(suggestEntry(entry, MESH), entry);
  assert.equal(suggestEntry('shop/web', MESH), 'shop/web or git.example.org/shop/web');
});

test('investigator / repository / a name without a host selects none of several', () => {
  const self = cardOf('eu', { forges: ['git.example.com'], servesCode: ['git.example.com/shop/orders'] });
  assert.equal(findListedRepository('shop/orders', { ...MESH, self }), undefined);
});
