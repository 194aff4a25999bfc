import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildConfigRows } from '../../../../../daemon/node/config/view.ts';
import { getAtPath } from '../../../../../protocols/settings/tree.ts';
import { faultOf, settingsOf } from './loading.ts';

const SCHEDULE = 'routes:\n  - name: daily\n    generals: triage\n    schedule:\n      cron: 0 8 * * *\n      ';

/** What people write, and how it is understood. */
const READ: readonly (readonly [yaml: string, key: string, value: unknown])[] = [
  ['http: { aggregator: { port: "8086" } }', 'http.aggregator.port', 8086],
  ["model: { temperature: '0.2' }", 'model.temperature', 0.2],
  ['model: { budgets: { day: { usd: "50" } } }', 'model.budgets.day.usd', 50],
  ...['128k', '128K', '128 k', '128_000', '128,000', '128 000', '"128000"'].map(
    (count) => [`model:\n  context: ${count}`, 'model.context', 128_000] as const,
  ),
  ['model: { maxTokens: 16k }', 'model.maxTokens', 16_000],
  ['model: { catalog: { name: a, context: 1M } }', 'model.catalog.0.context', 1_000_000],
  ['model: { catalog: { name: a, maxOutput: 32.5k } }', 'model.catalog.0.maxOutput', 32_500],
  [
    'model: { providers: { name: a, models: { name: b, maxTokens: 8k } } }',
    'model.providers.0.models.0.maxTokens',
    8_000,
  ],
  ['model: { budgets: { day: { tokens: "2,500,000" } } }', 'model.budgets.day.tokens', 2_500_000],
  ['model: { budgets: { generals: { qa: { tokens: 1.5m } } } }', 'model.budgets.generals.qa.tokens', 1_500_000],
  ['node: { cluster: 7 }', 'node.cluster', '7'],
  ['model: { name: 4.10 }', 'model.name', '4.10'],
  ['discord: { channelId: 1234567890123456789 }', 'discord.channelId', '1234567890123456789'],
  ['github: { app: { id: "4711", privateKey: { env: K } } }', 'github.app.id', '4711'],
  [
    'ingest: { github: { sweep: { hooks: { repository: o/r, hook: "7" } } } }\ngithub: { token: { env: T } }',
    'ingest.github.sweep.hooks',
    [{ repository: 'o/r', hook: 7 }],
  ],
  ['log: { level: WARN }', 'log.level', 'warn'],
  ['node: { roles: "aggregator, general" }', 'node.roles', ['aggregator', 'general']],
  ['approvals: { wanted: "acme/api, acme/web" }', 'approvals.wanted', ['acme/api', 'acme/web']],
  ['approvals: { wanted: ["acme/api,acme/web", acme/app] }', 'approvals.wanted', ['acme/api', 'acme/web', 'acme/app']],
  ['approvals: { wanted: ["*"] }', 'approvals.wanted', ['**']],
  ['approvals: { wanted: [acme/*, "**/api"] }', 'approvals.wanted', ['acme/*', '**/api']],
  ['approvals: { wanted: [] }', 'approvals.wanted', []],
  ['approvals: { never: ["@mesh-bot", "mesh[bot]"] }', 'approvals.never', ['mesh-bot', 'mesh[bot]']],
  ['routes: { match: { repository: "*" } }', 'routes.0.match.repository', ['**']],
  ['routes: { match: { repository: billing } }', 'routes.0.match.repository', ['billing']],
  ['routes: { match: { label: "a, b" } }', 'routes.0.match.label', ['a, b']],
  ['routes: { match: { branch: 1.10 } }', 'routes.0.match.branch', ['1.10']],
  ['jobs: { memoryLimit: 4294967296, cpuLimit: 500m }', 'jobs.memoryLimit', '4294967296'],
  [
    'tools: { mcp: { name: db, command: [db, --read-only, true, False, no], allow: query } }',
    'tools.mcp.0.command',
    ['db', '--read-only', 'true', 'False', 'no'],
  ],
  [
    'tools: { mcp: { name: db, command: [db], env: { A: TRUE, B: false }, allow: query } }',
    'tools.mcp.0.env',
    { A: 'TRUE', B: 'false' },
  ],
  ['routes: { match: { label: true } }', 'routes.0.match.label', ['true']],
  [`${SCHEDULE}ask: Is incident #12 over? # ask daily`, 'routes.0.schedule.ask', 'Is incident #12 over?'],
  [`${SCHEDULE}ask: Why?\n      timeZone: CET`, 'routes.0.schedule.timeZone', 'CET'],
  [
    'gitea: { url: "https://git.example.com", token: { env: T } }\ningest: { poll: { repositories: Git.Example.com/Acme/App } }',
    'ingest.poll.repositories',
    ['git.example.com/Acme/App'],
  ],
  ['node:\n  cluster: &c prod\n  region: *c', 'node.region', 'prod'],
];
for (const [yaml, key, value] of READ) {
  test(`config / typed / ${yaml.replaceAll('\n', ' ')}`, async () => {
    const { settings } = await settingsOf({ yaml: `${yaml}\n` });
    assert.deepEqual(getAtPath(settings, key.split('.')), value);
  });
}

const SWITCHES: readonly (readonly [key: string, on: unknown, off: unknown])[] = [
  ['routing.defaults', true, false],
  ['github.throttle', true, false],
  ['git.gitlens.notify_to_discord.enabled', true, false],
  ['model.cache.enabled', true, false],
  ['model.enabled', 'auto', 'off'],
  ['sandbox.enabled', 'auto', 'off'],
  ['sandbox.packages', 'on', 'off'],
  ['jobs.host', 'auto', 'off'],
  ['jobs.editor.enabled', 'on', 'off'],
];
for (const [key, on, off] of SWITCHES) {
  test(`config / typed / ${key} takes every word for on and off`, async () => {
    const path = key.split('.');
    const words = { on: on, yes: on, true: on, On: on, '"true"': on, off: off, no: off, false: off, '"No"': off };
    for (const [word, value] of Object.entries(words)) {
      const yaml = `${path.map((name) => `{ ${name}: `).join('')}${word}${' }'.repeat(path.length)}\n`;
      assert.equal(getAtPath((await settingsOf({ yaml })).settings, path), value, yaml);
    }
  });
}

/** What YAML, or the node, would take for something else. None of them repeats a value. */
const REFUSED: readonly (readonly [yaml: string, says: RegExp])[] = [
  ['http: { host:127.0.0.1 }', /yaml:1: http\.host: needs a space after "host:"$/],
  ['http: { aggregator: { port:9090 } }', /http\.aggregator\.port: .*space.* "port:"$/],
  ['http:\n  host:127.0.0.1', /yaml:1: http: .*mapping.*space.* "host:"$/],
  ['http:\n  host:127.0.0.1\n  port: 80', /yaml:2: .*space.* "host:"$/],
  ['http:\n  port: 80\n  host:127.0.0.1', /yaml:3: .*space.* "host:"$/],
  ['host:127.0.0.1', /yaml:1: .*space.* "host:"$/],
  ['routes: [{ match: { kind:pr_created } }]', /routes\[0\]\.match\.kind: .*space/],
  ['model.context: 128k', /yaml:1: model\.context: .*nest its parts, like model: \{ context: VALUE \}$/],
  ['model:\n  budgets.day.usd: 5', /like budgets: \{ day: \{ usd: VALUE \} \}$/],
  ...['github: { token: off }', 'model: { apiKey: no }', 'mesh: { secret: false }'].map(
    (yaml) => [yaml, /: is not a switch: .*delete the key$/] as const,
  ),
  ['model: { budgets: { day: 10 } }', /budgets\.day: must be a mapping, not a number; valid keys are .*usd/],
  ['github: { app: { id: no } }', /privateKey: is missing.*to disable github\.app, delete it/],
  ['github: { app: { id: 7 } }', /privateKey: is missing: use \{file: PATH\} or \{env: NAME\}$/],
  ['routing: { reviewers: 1 }', /routing\.reviewers: must be "one" or "all"$/],
  ['aprovals:', /yaml:1: aprovals: .* approvals\?$/],
  ['node:\n  orgg:', /yaml:2: node\.orgg: .* node\.org\?$/],
  ['routes:\n  - match: { knd: }', /routes\[0\]\.match\.knd: .*known/],
  ['model: { budgets: { perGeneral: { usd: 1,000 } } }', /perGeneral\.usd: .*comma/],
  ['model: { prices: { input: 0,15 } }', /model\.prices\.input: .*comma/],
  ['model:\n  prices:\n    input: 0,15', /yaml:3: model\.prices\.input: .*number.* 1000 .*0\.15/],
  ...['2.048', '1,5M', '1.500k', '12,80', '128kB', 'off'].map(
    (count) => [`model:\n  maxTokens: ${count}`, /yaml:2: model\.maxTokens: .*token counts like 8192, 128k/] as const,
  ),
  ['model: { context: 0k }', /model\.context: must be more than 0$/],
  ['model: { context: 128,000 }', /model\.context: .*comma/],
  ['model: { requestsPerMinute: 1k }', /requestsPerMinute: must be a number, not text$/],
  [`${SCHEDULE}ask: ${'x'.repeat(4_001)}`, /schedule\.ask: must have at most 4000 characters$/],
  ['generals: [{ name: qa, capacity: 1.000 }]', /generals\[0\]\.capacity: .*number.*text/],
  ['git: { gitlens: { notify_to_discord:\n { channel: #ops\n } } }', /yaml:2: .*channel: .* # /],
  ['routes: [{ match: { label: #bug\n } }]', /label: .* # .*comment/],
  ['notices:\n  channels:\n    - slack: #ops', /yaml:3: notices\.channels\[0\]\.slack: .*quote/],
  ['notices:\n  channels:\n    - discord: #größe # ours\n      waiting: no', /yaml:3: .*discord: .*quote/],
  [`${SCHEDULE}ask: #12 is over?`, /schedule\.ask: .*quote/],
  [`${SCHEDULE.replace('0 8', '*/15 *')}ask: Why?`, /yaml:5: .*\*: quote/],
  [`${SCHEDULE.replace('0 8', '* *')}ask: Why?`, /yaml:5: .*\*.* quote/],
  ...['CEST', 'Berlin'].map(
    (zone) => [`${SCHEDULE}ask: Why?\n      timeZone: ${zone}`, /timeZone: .*Europe\/Berlin/] as const,
  ),
  ['generals: [{ name: qa, capacity: 0.9 }]', /capacity: .*without decimals/],
  ['approvals: { wanted: [acme] }', /approvals\.wanted\[0\]: .*OWNER\/NAME/],
  ['approvals: { autoMerge: https://github.com/acme/api/pulls }', /approvals\.autoMerge\[0\]: .*OWNER\/NAME/],
  ['approvals: { wanted: "acme/{api,web}" }', /approvals\.wanted\[0\]: .*OWNER\/NAME/],
  ['runs: { repository: acme/a/b, githubUser: ada }', /runs\[0\]\.repository: .*OWNER\/NAME/],
  ['jobs: { homes: { repository: /acme, cluster: c } }', /jobs\.homes\[0\]\.repository: .*OWNER\/NAME/],
  ['routes: { match: { repository: "!acme/api" } }', /routes\[0\]\.match\.repository\[0\]: .*OWNER\/NAME/],
  ['approvals: { never: "Ada Lovelace" }', /approvals\.never\[0\]: .*login/],
  ['jobs: { memoryLimit: 500m }', /jobs\.memoryLimit: .*512Mi/],
  ['jobs: { memoryLimit: 4 }', /jobs\.memoryLimit: .*512Mi/],
  ['jobs: { cpuLimit: 2Gi }', /jobs\.cpuLimit: .*cores/],
  ['mesh: { host: 7946 }', /mesh\.host: .*text.*number/],
  ['model:\n  apiKey: *hunter2hunter2', /yaml:2: model\.apiKey: .*secret.*\{file: PATH\}/],
  ['model: { apiKey: !hunter2hunter2 }', /yaml:1: model\.apiKey: .*secret.*\{file: PATH\}/],
  ['model: { apiKey: { hunter2hunter2 } }', /model\.apiKey\.\*\*\*: .*known.*\{file: PATH\}/],
  ['model: { apiKey: @hunter2hunter2 }', /yaml:1: .*reserved YAML character/],
  ['model: { apiKey: "hunter2\\hunter2hunter2" }', /yaml:1: has a \\ in double quotes/],
  ['model: { apiKey: |hunter2hunter2 }', /yaml:1: /],
  ['model: { apiKey: hunter2hunter2 }', /model\.apiKey: .*secret.*\{file: PATH\}/],
  ['model: { hunter2hunter2: }', /model\.\*\*\*: .*known/],
  ['approvals: { wanted: [*] }', /yaml:1: /],
  ['model: { name: *gpt }', /model\.name: .*\*.*alias/],
  ['model: { name: !env NAME }', /model\.name: .*!.*\btag/],
  ['```yaml\nnode: {}\n```', /yaml:1: .*Markdown/],
  ['node:\n  org:\u00A0acme\n  name: a', /yaml:2: .*no-break/],
  ['http:\n\thost: a', /yaml:2: .*\btab\b/],
  ['node: {}\n---\nmesh: {}', /yaml:2: .*document/],
];
for (const [yaml, says] of REFUSED) {
  test(`config / typed / refused: ${yaml.replaceAll('\n', '⏎').slice(0, 200)}`, async () => {
    const { code, message } = await faultOf({ yaml: `${yaml}\n` });
    assert.equal(code, 'config-invalid');
    assert.match(message, says);
    assert.ok(!message.includes('hunter2'), message);
  });
}

test('config / typed / a variable takes a token count as the file does', async () => {
  const { settings } = await settingsOf({ env: { AI_CONTEXT_TOKENS: '128k', AI_MAX_TOKENS: '16,384' } });
  assert.deepEqual([settings.model.context, settings.model.maxTokens], [128_000, 16_384]);
});

test('config / typed / keys without a value, and comments, are no slips', async () => {
  const yaml = 'node:\n  org: # of ours\nmodel: { budgets: { repositories: { acme/api: } } }\nmesh:\n  peers: #none\n';
  const { settings } = await settingsOf({ yaml });
  assert.equal(settings.node.org, 'local');
});

test('config / typed / what is somebody else’s in discovery.yml is left alone', async () => {
  const texts = {
    '/etc/mm/discovery.yml': 'discord: { port:90, token: !vault x, name: }\ngit: { gitlens: { edition: free } }\n',
  };
  assert.equal((await settingsOf({ texts })).settings.git.gitlens.edition, 'free');
  const slip = { '/etc/mm/discovery.yml': 'git: { gitlens: { notify_to_discord: { enabled:on } } }\n' };
  assert.match((await faultOf({ texts: slip })).message, /discovery\.yml:1: .*enabled: .*space/);
});

const YAML = 'node:\n  org: acme # für alle\n  cluster: prod\n';
const FILES: Readonly<Record<string, Buffer>> = {
  'a byte order mark': Buffer.from(`\uFEFF${YAML}`),
  'the line ends of Windows': Buffer.from(YAML.replaceAll('\n', '\r\n')),
  'the line ends of old Macs': Buffer.from(YAML.replaceAll('\n', '\r')),
  'UTF-16': Buffer.from(`\uFEFF${YAML}`, 'utf16le'),
  'a comment in Latin-1': Buffer.from(YAML, 'latin1'),
  'tabs before comments': Buffer.from(YAML.replaceAll(' #', '\t#')),
};
for (const [what, yaml] of Object.entries(FILES)) {
  test(`config / typed / a file with ${what} is read`, async () => {
    const { settings } = await settingsOf({ yaml });
    assert.deepEqual([settings.node.org, settings.node.cluster], ['acme', 'prod']);
  });
}

test('config / typed / UTF-16 without a byte order mark is refused, and named as the cause', async () => {
  for (const yaml of [Buffer.from(YAML, 'utf16le'), Buffer.from(YAML, 'utf16le').swap16()]) {
    const { message } = await faultOf({ yaml });
    assert.match(message, /yaml:1: .*UTF-16 without a byte order mark: save the file as UTF-8$/);
    assert.ok(!message.includes('\0'));
  }
});

test('config / typed / a value in Latin-1 is refused with its line', async () => {
  const fault = await faultOf({ yaml: Buffer.from('node:\n  environment: prüfung\n', 'latin1') });
  assert.match(fault.message, /yaml:2: node\.environment: .*UTF-8/);
});

test('config / typed / credentials in a URL are not shown', async () => {
  const yaml = [
    'gitea: { url: "https://ada:hunter2@x@git.example.com/git" }',
    'github: { baseUrl: "https://hunter2@ghe.example.com/api/v3" }',
    'tools: { mcp: { name: db, command: [db, "--at=postgres://ada:hunter2@db/shop", "ssh://git@db/a@b"], allow: query } }',
  ].join('\n');
  const { settings, sources } = await settingsOf({ yaml });
  const shown = Object.fromEntries(buildConfigRows(settings, sources).map(({ key, value }) => [key, value]));
  assert.equal(shown['gitea.url'], 'https://***@git.example.com/git');
  assert.equal(shown['github.baseUrl'], 'https://***@ghe.example.com/api/v3');
  assert.deepEqual(getAtPath(shown, ['tools.mcp', 0, 'command']), [
    'db',
    '--at=postgres://ada:***@db/shop',
    'ssh://git@db/a@b',
  ]);
});
