import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startGiteaLab } from '../../../support/gitea/lab.ts';

const PATH = '/webhook/gitea';

test('gitea / a repository is connected by an active webhook with our path, which only its admins see', async (t) => {
  const { repository, url, accounts, connect, stop } = await startGiteaLab();
  t.after(stop);
  const sendsEvents = async (account = accounts.bot) =>
    (await connect(account)).platforms.of(repository).client?.sendsEvents(repository, [PATH], t.signal);
  const addHook = (path: string, active: boolean) =>
    accounts.alice.request('POST /repos/acme/app/hooks', {
      type: 'gitea',
      active,
      events: ['push'],
      config: { url: url + path, content_type: 'json' },
    });
  await addHook('/another/service', true);
  await addHook(PATH, false);
  assert.equal(await sendsEvents(), false);
  await addHook(PATH, true);
  assert.deepEqual([await sendsEvents(), await sendsEvents(accounts.bob)], [true, undefined]);
});
