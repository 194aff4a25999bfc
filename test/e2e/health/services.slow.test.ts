import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { exampleWebhooks, postWebhook, type Webhook } from '../../support/github.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { drawPrivateKey } from '../../support/seeded-data.ts';
import { waitFor } from '../../support/wait-for.ts';
import { MODEL_KEY, type Org } from './org.ts';
import { testFaults } from './table.ts';

const STAR = exampleWebhooks().find(({ event }) => event === 'star') as Webhook;
const DAY_MS = 86_400_000;

async function deliver({ mesh }: Org, status: number, { secret = mesh.secret, prefix = '' } = {}) {
  assert.equal((await postWebhook(mesh.url('aggregator') + prefix, secret, STAR)).status, status);
}

function app({ lab, keys }: Org) {
  return { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: keys.app } } };
}

function token({ lab, keys }: Org) {
  return { baseUrl: lab.url, token: { file: keys.token } };
}

testFaults('faults of keys and webhooks', [
  {
    title: 'a model key that is refused',
    seenOn: 'orchestrator',
    problem: /the model provider openai rejects the key in \S+model: HTTP 401/,
    fix: /Write a valid key into \S+model\. No restart/,
    cause: ({ keys }) => writeFile(keys.model, 'a-key-that-was-revoked'),
    mend: ({ keys }) => writeFile(keys.model, MODEL_KEY),
  },
  {
    title: 'a key of the App that GitHub refuses',
    seenOn: 'orchestrator',
    problem: /GitHub rejects the key in \S+other\.pem/,
    fix: /Write a valid key into \S+other\.pem/,
    cause: async (org) => {
      const privateKey = createPrivateKey(drawPrivateKey('other', 'rsa'));
      await writeFile(`${org.dir}/other.pem`, privateKey.export({ type: 'pkcs1', format: 'pem' }), { mode: 0o600 });
      await org.reconfigure('general', ({ github }) => (github.app.privateKey.file = `${org.dir}/other.pem`));
    },
    mend: ({ dir, lab }) => writeFile(`${dir}/other.pem`, lab.privateKey),
  },
  {
    title: 'generals without a GitHub credential',
    seenOn: 'orchestrator',
    problem: /there is no GitHub credential on general/,
    fix: /Set github\.app or github\.token on those nodes, and restart/,
    cause: (org) => org.reconfigure('general', (config) => Object.assign(config, { github: {}, effects: {} })),
    mend: (org) =>
      org.reconfigure('general', (config) => Object.assign(config, { github: app(org), effects: { comments: 'on' } })),
  },
  {
    title: 'a webhook with a wrong secret',
    seenOn: 'general',
    problem: /the last 2 deliveries of the webhook github were rejected: .*signature/,
    fix: /secret.*redeliver/,
    cause: (org) => Promise.all([1, 2].map(() => deliver(org, 403, { secret: 'a typing error' }))),
    mend: (org) => deliver(org, 204),
  },
  {
    title: 'a webhook with a wrong path',
    seenOn: 'general',
    problem: /the webhook github was rejected: no webhook endpoint exists at the requested path/,
    fix: /\/webhook\/github/,
    cause: (org) => deliver(org, 404, { prefix: '/hooks' }),
    mend: (org) => deliver(org, 204),
  },
  {
    title: 'a sweep that is off',
    seenOn: 'general',
    problem: /the check for missed webhooks is disabled/,
    fix: /Set github\.app on the aggregators/,
    cause: (org) => org.reconfigure('aggregator', (config) => (config.github = token(org))),
    mend: (org) => org.reconfigure('aggregator', (config) => (config.github = app(org))),
  },
  {
    title: 'a GitHub token that will expire',
    seenOn: 'orchestrator',
    problem: /the GitHub token expires on \d{4}-\d\d-\d\d/,
    fix: /Write a valid key into \S+token/,
    cause: async (org) => {
      const expiresAt = Math.floor((Date.now() + 5 * DAY_MS) / 1_000);
      org.lab.expiries.set(ACCOUNTS['mesh-bot'].token, new Date(expiresAt * 1_000));
      await org.reconfigure('general', (config) => (config.github = token(org)));
      const gauge = `mindmesh_key_expiry_timestamp_seconds{kind="github",key="the GitHub token"} ${expiresAt}`;
      await waitFor('the metric', async () =>
        (await (await fetch(`${org.mesh.url('general')}/metrics`)).text()).includes(gauge),
      );
    },
    mend: ({ keys }) => writeFile(keys.token, ACCOUNTS.alice.token),
  },
  {
    title: 'no aggregator',
    seenOn: 'general',
    problem: /no aggregator of dev is live/,
    fix: /Start an aggregator/,
    cause: (org) => org.stop('aggregator'),
    mend: async ({ mesh }) => mesh.start('aggregator'),
  },
]);
