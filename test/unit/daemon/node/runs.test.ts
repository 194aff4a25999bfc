import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { type Config, SettingsSchema } from '../../../../daemon/node/config/config.ts';
import { DEFAULT_MODELS, withDefaultModels } from '../../../../daemon/node/config/sections/model-defaults.ts';
import type { Core } from '../../../../daemon/node/core.ts';
import { composeHomeClusters } from '../../../../daemon/node/general.ts';
import { composeJobHost } from '../../../../daemon/node/runs/job-host.ts';
import { composeJobSpecs, composeRunRenderer } from '../../../../daemon/node/runs/job-spec.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildEventId, buildSlotId } from '../../../../protocols/ids.ts';
import { lentEventId } from '../../../../protocols/orgs/lent-work.ts';
import { RunTaskSchema } from '../../../../protocols/work/run.ts';
import { orderOf } from '../../../contract/jobs.suite.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';
import { PLATFORM } from '../../../fakes/platform.ts';
import { runRequestedRecord } from '../../../fakes/records.ts';

const settings = SettingsSchema.parse({});
const configOf = (model: object = {}, jobs: object = {}, github: object = {}) => {
  const chosen = withDefaultModels({ ...settings.model, ...model });
  const all = { ...settings, model: chosen, jobs: { ...settings.jobs, ...jobs } };
  return { ...all, github: { ...settings.github, ...github } } as unknown as Config;
};

describe('what agents are given', () => {
  const code = (repositoryUrl: string, docsRepositoryUrl = repositoryUrl) => {
    const spec = { taskId: 1, service: 'a', repositoryUrl, docsRepositoryUrl, githubUser: 'octocat' };
    return RunTaskSchema.parse({ kind: 'code', spec });
  };
  const renderFor = (config: Config, repository: string) => {
    const render = composeRunRenderer(config, { platform: PLATFORM, gatewayUrl: () => 'http://[::1]' });
    return render({
      task: code(`https://github.com/${repository}`),
      branches: ['b'],
      eventId: buildEventId('test', '1'),
      slot: buildSlotId('developer-general'),
    });
  };

  test('node / runs / a Job gets the first image that matches its repository', async () => {
    const images = [
      { repository: 'acme/api', image: 'golang:1.26' },
      { repository: 'acme/*', image: 'node:20' },
    ];
    const imageOf = async (repository: string, host = 'kubernetes') =>
      (await renderFor(configOf({}, { host, images }), repository)).image;
    assert.deepEqual(
      [
        await imageOf('acme/api'),
        await imageOf('Acme/web'),
        await imageOf('globex/api'),
        await imageOf('acme/api', 'node'),
      ],
      ['golang:1.26', 'node:20', undefined, undefined],
    );
  });

  test('node / runs / the default is the large model of the provider', async () => {
    const model = { provider: 'anthropic', apiKey: {} };
    assert.equal((await renderFor(configOf(model), 'acme/api')).env.MODEL, DEFAULT_MODELS.anthropic.large);
  });

  test('node / runs / an org’s own templates and tools are used', async (t) => {
    const templatesDir = await mkdtemp(join(tmpdir(), 'mindmesh-templates-'));
    t.after(() => rm(templatesDir, { recursive: true }));
    const render = composeRunRenderer(
      configOf(
        {},
        {
          templatesDir,
          tools: {
            url: 'https://tools.example.org/mcp',
            allow: ['WebFetch'],
            deny: [],
            servers: [{ name: 'jira', command: 'jira-mcp', args: ['--read-only'] }],
          },
        },
      ),
      { platform: PLATFORM, gatewayUrl: () => 'http://[::1]' },
    );
    const { spec } = code('https://github.com/acme/app');
    const task = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, localTools: ['jira_get_issue'] } });
    const asked = { task, branches: ['b'], eventId: buildEventId('test', '1'), slot: buildSlotId('developer-general') };
    const shipped = (await render(asked)).files;
    await mkdir(join(templatesDir, 'code'));
    await writeFile(join(templatesDir, 'code', 'prompt.md.hbs'), 'Ours for {{service_name}}.');
    assert.equal((await render(asked)).files['prompt.md'], 'Ours for a.');
    await writeFile(join(templatesDir, 'code', 'prompt.md.hbs'), 'Ours, for {{service_name}}.');
    const { files } = await render(asked);
    assert.deepEqual([files['prompt.md'], files['CLAUDE.md']], ['Ours, for a.', shipped['CLAUDE.md']]);
    const { mcpServers } = JSON.parse(files['mcp.json'] ?? '');
    assert.deepEqual(mcpServers, {
      jira: { command: 'jira-mcp', args: ['--read-only'] },
      tools: { type: 'http', url: 'https://tools.example.org/mcp' },
    });
    assert.ok(JSON.parse(files['settings.json'] ?? '').permissions.allow.includes('WebFetch'));
  });
});

test('node / runs / a job for another org gets its text, a token of its owner, and no Secret or tool of this one', async () => {
  const spec = { taskId: 7, issue: { title: 'A mean', body: 'Beside the sum.' }, service: 'partner' };
  const repositoryUrl = 'https://github.com/globex/api.git';
  const urls = { repositoryUrl, docsRepositoryUrl: repositoryUrl, githubUser: 'mindmesh', toolConfig: 'minimal' };
  const task = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, ...urls } });
  const servers = [{ name: 'jira', command: 'jira-mcp', args: [] }];
  const tools = { url: 'https://tools.example.org/mcp', allow: [], deny: [], servers };
  const lent = { loadTask: async () => ({ task, token: 'one-hour' }) };
  const prepare = composeJobSpecs(configOf({}, { tools }), {
    platform: PLATFORM,
    gatewayUrl: () => 'http://[::1]',
    lent,
  });
  const about = { eventId: lentEventId('globex', '0'.repeat(32)), slot: buildSlotId('developer-general') };
  const job = await prepare(
    runRequestedRecord(1, { ...about, repository: 'org/globex', branches: ['b'] }),
    'run-token',
  );
  assert.deepEqual([job.gitSecrets, job.envFromSecrets, job.workspace], [[], [], undefined]);
  assert.deepEqual([job.secrets.GIT_TOKEN, job.env.PATCH_ONLY, job.env.REPO_URL], ['one-hour', 'true', repositoryUrl]);
  assert.equal(job.env.COMMIT_EMAIL, 'mindmesh@users.noreply.github.com');
  assert.equal(job.files['issue.md'], '# A mean\n\nBeside the sum.\n');
  assert.deepEqual(JSON.parse(job.files['mcp.json'] ?? ''), { mcpServers: {} });
});

describe('where runs work', () => {
  const boss = (cluster: string) => memberOf(cluster, { cluster, roles: ['orchestrator'] });
  const members = [boss('us'), memberOf('worker', { cluster: 'dev', roles: ['general'] })];
  const card = memberOf('worker', { cluster: 'dev' }).presence.card;
  const home = (jobs: object, live = members) => {
    const roster = { members: () => live, onChange: () => {} } as unknown as Core['roster'];
    return composeHomeClusters(configOf({}, jobs), { card, roster })('acme/app');
  };

  test('node / runs / the home of a repository is a cluster with an orchestrator', () => {
    assert.equal(home({}), 'us');
    assert.equal(home({ clusters: ['eu'] }), 'eu');
    assert.equal(home({ clusters: ['eu'], homes: [{ repository: 'acme/*', cluster: 'lab' }] }), 'lab');
    assert.equal(home({}, []), 'dev');
  });

  const REFUSED = [
    { id: 'switched off', jobs: { host: 'off' }, hasModels: true, why: /jobs\.host is set to "off"/ },
    { id: 'without a model', jobs: {}, hasModels: false, why: /no model is configured/ },
  ];
  for (const { id, jobs, hasModels, why } of REFUSED) {
    test(`node / runs / ${id}, each run is refused with the reason instead of waiting`, async () => {
      const core = { runtime: manualRuntime() } as unknown as Core;
      const host = await composeJobHost(configOf({}, jobs), { core, kube: undefined, hasModels });
      assert.deepEqual(host.jobs.list(), []);
      const made = host.jobs.create(orderOf('exit 0'), new AbortController().signal);
      await assert.rejects(made, (error) => hasCode(error, 'job-refused') && why.test(error.message));
    });
  }
});
