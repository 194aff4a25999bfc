import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerWith } from '../e2e/review-command/rig.ts';
import { startEnterprise } from '../support/init-rig.ts';
import { connect, startInit, startModel } from './services.ts';
import { Terminal } from './terminal.ts';

/** Several, because orchestrators share the subjects among themselves. */
const ISSUES = 8;

const sessionUrl = ({ ports }: Terminal) => `http://127.0.0.1:${ports.orchestrator}/v1/session`;

/** Opens a link of the terminal's node, and returns the browser's cookie, which is empty after a refusal. */
async function signIn(terminal: Terminal): Promise<string> {
  const [, code] = /code=([\w-]+)/.exec(await terminal.type('mindmesh ui --no-open')) ?? assert.fail('no link');
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ code }) };
  return (await fetch(sessionUrl(terminal), request)).headers.getSetCookie()[0]?.split(';')[0] ?? '';
}

test('journey / after `init` and `join`, a general is no orchestrator, and gets nothing once revoked (T2)', async (t) => {
  const [home, guest] = [await Terminal.open(t), await Terminal.open(t)];
  const { lab, target } = await startEnterprise(t);
  await startModel(t, home, () => answerWith([]));
  guest.env.OPENAI_BASE_URL = home.env.OPENAI_BASE_URL ?? assert.fail();
  home.write('mindmesh.yaml', 'node: { name: home, org: acme }\ngithub: { throttle: false }\n');
  const webhooks = `http://127.0.0.1:${home.ports.aggregator}`;
  const init = await startInit(home, `mindmesh init ${target} --webhook-url ${webhooks} --no-wait`);
  assert.equal(await init.ended, 0, init.printed());
  await home.run();
  await home.type('mindmesh org init acme');
  const issuer = `http://127.0.0.1:${home.ports.orchestrator}`;
  const invite = await home.type(`mindmesh org invite --roles general --url ${issuer} -o name`);
  guest.write('mindmesh.yaml', `node: { name: guest }\ngithub: { baseUrl: "${lab.url}" }\n`);
  await guest.type(`mindmesh join ${invite}`);
  assert.match(await home.type('mindmesh org nodes'), /Credentials are required/);

  const openIssue = async (title: string) => {
    const number = await lab.as('alice').openIssue({ title });
    const findDecided = async () =>
      (await connect(home).events({ subject: `acme/app#${number}` })).find(({ state }) => state !== 'received');
    return (await home.until(`the decision about #${number}`, findDecided)).eventId;
  };
  const countEvents = async (terminal: Terminal) => (await connect(terminal).events({})).length;

  // With a role that the invite does not have, it signs nobody in and decides nothing.
  const node = guest.start('mindmesh run --role general --role orchestrator');
  await home.until('the guest', async () => (await connect(home).peers()).filter(({ live }) => live).length === 2);
  for (let index = 1; index <= ISSUES; index++) {
    const eventId = await openIssue(`Issue ${index}`);
    assert.match(await home.type(`mindmesh explain ${eventId}`), /decided .* by home/);
  }
  await guest.until('the copies', async () => (await countEvents(guest)) >= ISSUES);
  const cookies = [await signIn(home), await signIn(guest)];
  const statuses = cookies.map(async (cookie) => (await fetch(sessionUrl(home), { headers: { cookie } })).status);
  assert.deepEqual(await Promise.all(statuses), [200, 401]);

  // It still knows the mesh secret, and returns with a new key.
  assert.doesNotMatch(await home.type('mindmesh org revoke guest'), /can rejoin/);
  await node.kill('SIGKILL');
  await openIssue('After the revocation');
  await guest.type('cd .mindmesh && rm -r node.key store org/credential.json');
  guest.start('mindmesh run');
  await guest.until('the refusal', async () =>
    (await connect(guest).status()).concerns.some(({ problem }) => /presented no credential/.test(problem)),
  );
  assert.equal(await countEvents(guest), 0);
});
