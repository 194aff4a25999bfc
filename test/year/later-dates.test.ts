// Real processes of this version and of the previous one, started at later dates. The root keys are offline.

import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { promisify } from 'node:util';
import type { PeerView, StatusView } from '../../protocols/api/operator.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { HOOK_SECRET, OrgNode } from '../e2e/org-node.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Build, CURRENT, RELEASED, start, stop, stopAll, toCall, WAIT_MS } from './processes.ts';
import { startServices } from './services.ts';
import { shift } from './shifted-date.ts';

/** It founds an org with a single certificate for 90 days. */
const EARLY = await daemonOfRelease('59284aba');

/** Runs a command with the root key, and gives the node the issuing key. Returns the public root key. */
async function manageKeys(node: OrgNode, build: Build, ...words: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(
    ...toCall(node, build, ['org', ...words, '--dir', 'offline', '-o', 'json']),
  );
  await cp(join(node.dir, 'offline/issuer.json'), join(node.dir, 'data/org/issuer.json'));
  return JSON.parse(stdout).key;
}

async function create(name: string, sections: object, keys: object): Promise<OrgNode> {
  const node = await OrgNode.create({ after }, name, { jobs: { host: 'off' }, ...sections });
  for (const [file, value] of Object.entries(keys)) await node.write(file, value);
  return node;
}

async function prepareOrg(org: string, founder: Build) {
  const services = await startServices([`${org}/shop`]);
  after(services.stop);
  const routes = [{ match: { kind: 'pr_created' }, generals: 'code-review', alsoAsk: 'globex' }, { name: 'rest' }];
  const own = {
    node: { org, roles: ['aggregator', 'orchestrator'] },
    org: { requireCredentials: true },
    routing: { defaults: false },
    routes,
  };
  const ops = await create('ops', { ...services.settings, ...own }, services.keys);
  const general = await create('general', { ...services.settings, node: { org } }, services.keys);
  services.lab.hook({ url: `http://127.0.0.1:${ops.ports.hooks}/webhook/github`, secret: HOOK_SECRET });
  return { ...services, org, founder, ops, general, key: await manageKeys(ops, founder, 'init', org) };
}

const orgs = [await prepareOrg('acme', CURRENT), await prepareOrg('initech', EARLY)] as const;
const [acme, initech] = orgs;
const partner = await create('partner', { node: { org: 'globex' }, model: acme.settings.model }, acme.keys);

function untilPaired(ops: OrgNode): Promise<unknown> {
  const isMember = ({ live, credential }: PeerView) => live && credential?.required && !credential.problem;
  return waitFor(
    'both nodes to have a credential',
    async () => (await ops.json('peers')).filter(isMember).length === 2,
    WAIT_MS,
  );
}

async function review({ org, ops, openPull }: typeof acme): Promise<void> {
  await untilPaired(ops);
  await waitFor('the partner', async () => ((await ops.json('status')) as StatusView).orgs?.[0]?.connected, WAIT_MS);
  const { hasPassed, number } = await openPull();
  await waitFor('the check', hasPassed, WAIT_MS);
  const isLent = async () =>
    /code-review-general-at-globex done/.test(await ops.text('explain', `${org}/shop#${number}`));
  await waitFor('the review of the partner', isLent, WAIT_MS);
}

describe('year / later dates', () => {
  test('one org is new, and one is upgraded from 59284aba with one command', async () => {
    const share = [{ kinds: 'pr_created', fields: 'text', private: true, publish: true }];
    const globex = {
      keys: [await manageKeys(partner, RELEASED, 'init', 'globex')],
      addresses: [`127.0.0.1:${partner.ports.border}`],
      share,
    };
    const accept = [{ generals: 'code-review', approval: 'none' }];
    await partner.write(
      'orgs.yaml',
      JSON.stringify({ orgs: Object.fromEntries(orgs.map(({ org, key }) => [org, { keys: [key], accept }])) }),
    );
    await Promise.all(
      orgs.map(async ({ ops, general, founder }) => {
        await ops.write('orgs.yaml', JSON.stringify({ orgs: { globex } }));
        await start(ops, founder);
        await ops.invite(general, '--roles', 'general', '--generals', 'code-review');
        await start(general, RELEASED);
        if (founder !== CURRENT) await start(ops, CURRENT);
        await untilPaired(ops);
      }),
    );
    await manageKeys(initech.ops, CURRENT, 'issuer');
  });

  // No node may be away for more than 180 days.
  for (const day of [98, 232, 366]) {
    test(`both review a pull request on day ${day}, with a general and a partner of the previous version`, async () => {
      await stopAll();
      shift.ms = day * DAY_MS;
      await Promise.all(orgs.map(({ ops }) => start(ops, CURRENT)));
      await Promise.all([partner, acme.general, initech.general].map((node) => start(node, RELEASED)));
      await Promise.all(orgs.map(review));
    });
  }

  test('the clock of an issuer is five years ahead, and so is that of a node which it invites', async () => {
    const { ops, general } = acme;
    await Promise.all([initech.ops, initech.general, general].map((node) => stop(node)));
    shift.ms += 1_825 * DAY_MS;
    await start(ops, CURRENT);
    await ops.invite(general, '--roles', 'general', '--generals', 'code-review');
    await start(general, CURRENT);
    await untilPaired(ops);
    shift.ms -= 1_825 * DAY_MS;
  });

  test('when the clocks are corrected, the org recovers by itself', async () => {
    await Promise.all([acme.ops, acme.general].map((node) => start(node, CURRENT)));
    await review(acme);
  });
});
