import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ORG_FILES, readIssuer } from '../../daemon/adapters/credentials/org-files.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { ROLES } from '../../protocols/names.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { FILES } from '../e2e/issue-story.ts';
import { ONE_OF_EACH } from '../e2e/mesh.ts';
import { scriptedGenerals } from '../e2e/scripted-generals.ts';
import { Transcript } from '../support/alerting/transcript.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { startAlertmanager } from './alertmanager-server.ts';
import { prepareTwoBuilds } from './two-builds.ts';

/** Both orgs have this general, and lend it to each other. */
export const GENERAL = 'general-purpose-general';
/** `GENERAL` of both orgs answers each new issue here. */
export const BUSY_REPOSITORY = 'acme/orders';
/** The title of those issues. */
export const BUSY_TITLE = 'An order fails';
export const FINDING = { severity: 'high', title: 'Orders fail', detail: 'The last deployment changed them.' };
/** The functions that the developer can build. */
export const FEATURES = ['rebate', 'discount'] as const;

/** Parts of the prompt for such an issue. */
const BUSY_TASK = [`You are ${GENERAL}`, 'Event of kind issue_opened', BUSY_TITLE];
const ANSWER = { summary: 'Orders fail.', findings: [FINDING], recommendations: [], confidence: 0.9 };
/** Alertmanager repeats each firing alert throughout the upgrade. */
const ALERT_ROUTE = { group_by: ['namespace'], group_wait: '1s', group_interval: '1s', repeat_interval: '2s' };
const BOTH_WAYS = {
  share: [{ kinds: ['issue_opened', 'question'], fields: 'text', private: true }],
  accept: [{ generals: GENERAL, approval: 'none' }],
};

export type UpgradeScene = Awaited<ReturnType<typeof startUpgradeScene>>;

/**
 * Starts two orgs of the newest release. `acme` has one node per role, and uses GitHub, Slack and Alertmanager. Its
 * partner `globex` has one node.
 */
export async function startUpgradeScene(stack: AsyncDisposableStack) {
  const model = stack.adopt(await scriptedGenerals(FEATURES), (server) => server.stop());
  const gate = { opened: Promise.resolve(), held: 0 };
  model.prependFixture({
    match: { predicate: ({ messages }) => BUSY_TASK.every((part) => JSON.stringify(messages).includes(part)) },
    response: async () => {
      gate.held += 1;
      await gate.opened;
      gate.held -= 1;
      return { content: JSON.stringify(ANSWER) };
    },
  });
  const repositories = ['acme/shop', BUSY_REPOSITORY].map((name) => ({ name, files: FILES }));
  const lab = stack.adopt(await startGitHubLab({ repositories }), (server) => server.stop());
  const slack = stack.adopt(await startSlackLab({ postIntervalMs: 0 }), (server) => server.stop());
  const transcript = new Transcript(Date.now);
  slack.onMessage = slack.onEdit = ({ ts, threadTs, ...rest }) => transcript.see({ ...rest, id: ts, thread: threadTs });

  const modelEnv = { OPENAI_API_KEY: 'test', OPENAI_BASE_URL: `${model.url}/v1` };
  const borders = { acme: await pickPort(), globex: await pickPort() };
  const acme = await prepareTwoBuilds(NEWEST_RELEASE, {
    withoutCredentials: false,
    nodes: ONE_OF_EACH.map((node): DevNode => ({ ...node, runsAppliedSets: true })),
    env: { ...modelEnv, APP_KEY: lab.privateKey, SLACK: slack.token },
    overrides: {
      node: { org: 'acme' },
      border: { host: '127.0.0.1', port: borders.acme },
      github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
      effects: { comments: 'on', reviews: 'on', labels: 'on', checks: 'on', pullRequests: 'on' },
      routes: [{ match: { kind: 'issue_opened', repository: BUSY_REPOSITORY }, generals: GENERAL, alsoAsk: 'globex' }],
      slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
      notices: { channels: [{ slack: '#ops' }] },
    },
  });
  stack.defer(acme.end);
  const globex = await prepareTwoBuilds(NEWEST_RELEASE, {
    withoutCredentials: false,
    nodes: ONE_OF_EACH.filter(({ role }) => role === 'orchestrator'),
    env: modelEnv,
    overrides: {
      node: { org: 'globex', roles: ROLES },
      border: { host: '127.0.0.1', port: borders.globex },
      http: { aggregator: { port: 0 }, general: { port: 0 } },
      generals: [GENERAL],
    },
  });
  stack.defer(globex.end);
  await allowPartner(acme.mesh, { org: 'globex', mesh: globex.mesh, port: borders.globex });
  await allowPartner(globex.mesh, { org: 'acme', mesh: acme.mesh, port: borders.acme });
  await Promise.all([acme.startAll(...ROLES), globex.startAll('orchestrator')]);

  const { mesh, dir } = acme;
  lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
  const url = `${mesh.url('aggregator')}/webhook/alertmanager`;
  const alertmanager = await startAlertmanager(join(dir, 'alertmanager'), {
    global: { resolve_timeout: '1h' },
    route: { receiver: 'mesh', ...ALERT_ROUTE },
    receivers: [
      { name: 'mesh', webhook_configs: [{ url, http_config: { authorization: { credentials: mesh.secret } } }] },
    ],
  });
  stack.defer(alertmanager.stop);
  return { acme, globex, lab, model, gate, transcript, alertmanager };
}

/** Writes the `orgs.yaml` of `own`. By default, both orgs send each other issues and questions. */
export async function allowPartner(
  own: DevMesh,
  partner: { org: string; mesh: DevMesh; port: number },
  rules: object = BOTH_WAYS,
): Promise<void> {
  const { data } = nodeFilePaths(partner.mesh.node('orchestrator').dir);
  const { keys } = (await readIssuer(join(data, 'org', ORG_FILES.issuer))) ?? assert.fail('no issuing key');
  const terms = {
    keys,
    addresses: [`127.0.0.1:${partner.port}`],
    ...rules,
  };
  await writeFile(join(own.node('orchestrator').dir, 'orgs.yaml'), JSON.stringify({ orgs: { [partner.org]: terms } }));
}
