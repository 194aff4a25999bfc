import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadTemplates } from '../../../../daemon/adapters/templates/templates.ts';
import { MAX_DEFINED_BUDGET } from '../../../../protocols/definitions/definitions.ts';
import { hasTrait } from '../../../../protocols/generals.ts';
import { isNodeTool } from '../../../../protocols/manifest.ts';
import { assertProblems, definitionsOf, generalOf, INSTRUCTIONS, markdown } from './parsing.ts';

const builtIn = [...loadTemplates().manifests.values()];

test('definitions / defaults / paths alone make a reviewer of every head, with the tools of the code reviewer', () => {
  const { manifest, routes, instructions } = generalOf('when:\n  paths: billing/');
  assert.equal(instructions, INSTRUCTIONS);
  assert.deepEqual(
    [manifest.name, manifest.title, manifest.output, manifest.appliesTo, manifest.budget.perBatch],
    ['billing', 'Billing', 'review', { paths: ['billing/'] }, true],
  );
  assert.deepEqual(manifest.tools, builtIn.find(({ name }) => hasTrait(name, 'reads-first'))?.tools);
  assert.deepEqual(routes, [
    {
      generals: ['billing'],
      strategy: 'load_balanced',
      match: { kind: ['pr_created'] },
      everyHead: true,
      priority: 'high',
    },
  ]);
});

test('definitions / defaults / alerts and schedules read the cluster without MCP, and answer in the chat', () => {
  for (const when of ['alert', '{ schedule: "0 8 * * MON" }']) {
    const { tools, output } = generalOf(`when: ${when}`).manifest;
    assert.equal(output, 'chat');
    assert.ok(tools.includes('kube_list') && tools.every(isNodeTool) && !tools.includes('mcp'), when);
  }
  for (const when of ['issue', 'ci_failed', 'pr_merged']) {
    const { tools, output } = generalOf(`when: ${when}`).manifest;
    assert.equal(output, 'comment');
    assert.ok(tools.includes('read_file') && !tools.some(isNodeTool), when);
  }
});

test('definitions / defaults / comments of external contributors start a general only if its file sets trust', () => {
  const matchesOf = (frontMatter: string) => generalOf(frontMatter).routes.map(({ match }) => match);
  assert.deepEqual(matchesOf('when: [pr_merged, issue_commented]'), [
    { kind: ['pr_merged'] },
    { kind: ['issue_commented'], trust: ['owner', 'member', 'collaborator'] },
  ]);
  assert.deepEqual(matchesOf('when: issue_commented\ntrust: [member, stranger]'), [{ kind: ['issue_commented'] }]);
});

test('definitions / when / conditions apply to each event, and a label counts when it is added', () => {
  const conditions = { label: ['money'], repository: ['acme/*'] };
  assert.deepEqual(
    generalOf('when: { labels: money, repositories: acme/* }').routes.map(({ match }) => match),
    [
      { kind: ['pr_created', 'pr_labeled'], ...conditions },
      { kind: ['issue_labeled'], readers: ['people', 'bot'], ...conditions },
    ],
  );
  assert.deepEqual(generalOf('when: question').routes, []);
});

test('definitions / where / each listed cluster answers a schedule or an alert, and one of them an issue', () => {
  const placeOf = (frontMatter: string) =>
    generalOf(frontMatter).routes.map(({ strategy, clusters, schedule }) => [strategy, clusters ?? schedule?.clusters]);
  assert.deepEqual(placeOf('when: { schedule: "@weekly" }\nwhere: each-cluster'), [['broadcast', undefined]]);
  assert.deepEqual(placeOf('when: { schedule: "@weekly" }\nwhere: eu, us'), [['broadcast', ['eu', 'us']]]);
  assert.deepEqual(placeOf('when: [alert, issue]\nwhere: eu'), [
    ['broadcast', ['eu']],
    ['load_balanced', ['eu']],
  ]);
  assert.deepEqual(placeOf('when: alert'), [['load_balanced', undefined]]);
});

test('definitions / forms / line ends, a byte order mark and lenient YAML do not change a general', () => {
  const plain = markdown('when:\n  events: [pull_request]\ntools: [read_diff, grep]\nbudget: { turns: 4 }');
  const forms = [
    `\uFEFF${plain.replaceAll('\n', '\r\n')}`,
    plain.replaceAll('\n', '\r'),
    `\n${plain.replaceAll('---', '--- ')}`,
    `---\n${plain}`,
    markdown('name: billing\ndescription: Rules\nwhen: Pull_Request\ntools: Grep, read_diff\nbudget:\n  turns: "4"'),
  ];
  const read = (text: string) => definitionsOf({ 'billing.md': text }).generals.map(({ digest: _, ...rest }) => rest);
  for (const text of forms) assert.deepEqual(read(text), read(plain));
});

test('definitions / instructions / braces and rules stay as written', () => {
  const body = 'Use {{> partial}} and {{#each x}}.\n\n---\n\nwhen: never';
  assert.equal(definitionsOf({ 'a.md': markdown('when: issue', body) }).generals[0]?.instructions, body);
});

test('definitions / budget / the limit is the largest of the built-in generals other than the developer', () => {
  const budgets = builtIn.filter(({ name }) => !hasTrait(name, 'develops')).map(({ budget }) => budget);
  for (const key of ['turns', 'tokens', 'seconds'] as const) {
    const limit = MAX_DEFINED_BUDGET[key];
    assert.equal(limit, Math.max(...budgets.map((budget) => budget[key])));
    assert.equal(generalOf(`when: issue\nbudget: { ${key}: ${limit} }`).manifest.budget[key], limit);
    assertProblems({ 'a.md': markdown(`when: issue\nbudget: { ${key}: ${limit + 1} }`) }, /must be at most/);
  }
});

test('definitions / budget / tokens may be written in thousands, within the same limit', () => {
  assert.equal(generalOf('when: issue\nbudget: { tokens: 50k }').manifest.budget.tokens, 50_000);
  assertProblems({ 'a.md': markdown('when: issue\nbudget: { tokens: 1M }') }, /must be at most/);
});

test('definitions / errors / each names the line, the key and the fix', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['title: A', /^a\.md:2: when: is missing: .*`when: pull_request`/],
    ['when:\n  event: issue', /:3: when\.event: .*did you mean when\.events/],
    ['when: pull-request', /:2: when\.events\[0\]: .*did you mean pull_request/],
    ['when: run_requested', /starts a coding agent/],
    ['when: issue\npaths: a/', /:3: paths: .*use when\.paths/],
    ['when:\n  events: issue\n  labels:', /:4: when\.labels: has no value/],
    ['when: { paths: [] }', /when\.paths: is empty/],
    ['when: { paths: *.sql }', /quote the value/],
    ['when: { repositories: acme/shop }', /when: names no event/],
    ['when:\n  events: issue\n  paths: a/', /:4: when\.paths: cannot be used with issue/],
    ['when: { events: alert, labels: a }', /when\.labels\[0\]: is not a matcher: write team="db"/],
    ['when: { events: ci_failed, labels: a }', /when\.labels: cannot be used with ci_failed/],
    ['when: { events: [alert, issue], labels: a=b }', /both alerts and other events: use two files/],
    ['when: { labels: { team: db } }', /add `events: alert`/],
    ['when: { events: issue, labels: [type: bug] }', /when\.labels/],
    ['when: { events: alert, labels: {} }', /when\.labels: is empty/],
    ['when: { events: alert, matchers: a=b }', /use when\.labels/],
    ['when: issue\nincidents: on', /incidents: has no effect without alerts/],
    ['when: { events: pr_commented, branches: main }', /when\.branches: cannot be used with pr_commented/],
    ['when: { events: commit_graph, paths: a/ }', /when\.paths: .*output: check-run/],
    ['when: { labels: "!wip" }', /cannot exclude/],
    ['when: { schedule: "@daily", events: issue }', /when\.events: cannot be combined with when\.schedule/],
    ['when: { events: issue, timeZone: UTC }', /when\.timeZone: has no effect/],
    ['when: { schedule: "*/12 8 * * MON" }', /more than 4 times per hour/],
    ['when: { schedule: "0 0 30 2 *" }', /never fires/],
    ['when: { schedule: "@daily" }\ntools: read_file', /:3: tools: a schedule has no repository/],
    ['when: { schedule: "@daily" }\noutput: review', /:3: output: .*use chat/],
    ['when: pull_request\ntools: read_diff, kube_*', /:3: tools: only alerts, schedules .*T10/],
    ['when: ci_failed\ntools: mcp', /T10.*remove mcp/],
    ['when: pull_request\ntools: grep', /add read_diff/],
    ['when: alert\ntools: code_read', /only the triage general/],
    ['when: issue\noutput: release-note', /deployment general/],
    ['when: issue\noutput: label', /labels: must list at least one label/],
    ['when: issue\noutput: label\nlabels: ready-for-dev', /:4: labels: ready-for-dev triggers/],
    ['when: pull_request\nlabels: bug', /move it to when\.labels/],
    ['when: issue\nwhere: all', /where: must be any, each-cluster/],
    ['when: issue\nwhere: each-clusters', /where: must be any, each-cluster/],
    ['when: issue\nwhere: [any, eu]', /where: must be any, each-cluster/],
    ['when: issue\nname: b', /name: must be a, like the file/],
    ['when: issue\ntitle: "@everyone"', /title: must be one line without @/],
    ['when: issue\ndescription: Use when: always', /:3: .*quote/],
    ['when: issue\nmcpServers: { a: { url: x } }', /belong in the mindmesh\.yaml of each node/],
    ['when: issue\nalsoAsk: globex', /only a route in mindmesh\.yaml/],
    ['when: issue\ndata: { type: object, $ref: "#" }', /must not contain pattern or \$ref/],
    [`when: issue\ndata: ${'['.repeat(30)}${']'.repeat(30)}`, /:3: is nested more than 20 levels/],
    [`when: &a issue\nlooksAt: [${'*a,'.repeat(10_000)}]`, /:3: has more than 100 aliases/],
  ];
  for (const [frontMatter, problem] of cases) assertProblems({ 'a.md': markdown(frontMatter) }, problem);
  assert.equal(generalOf('when: { schedule: "*/15 * * * *" }').routes.length, 1);
});

test('definitions / errors / a missing part of the file is named', () => {
  assertProblems({ 'a.md': '---\nwhen: issue\nText' }, /:1: the front matter is not closed/);
  assertProblems({ 'a.md': `# Title\n${markdown('when: issue')}` }, /does not start with front matter/);
  assertProblems({ 'a.md': markdown('when: issue', ' ') }, /:3: has no instructions/);
  assertProblems({ 'securty.md': 'Text' }, /rename the file to security\.md/);
});

test('definitions / errors / files of other tools get our keys', () => {
  assertProblems(
    { 'a.md': markdown('name: a\ndescription: Reviews\ntools: Read, Grep, Bash(git:*)\nmodel: sonnet') },
    /when: is missing/,
    /:4: tools\[0\]: .*read_file/,
    /:4: tools\[2\]: .*runs no commands/,
    /:5: model: .*use modelClass/,
  );
  assertProblems(
    { 'a.md': markdown('on:\n  issues:\n    types: [opened]\nsafe-outputs:\n  add-comment:\ntimeout-minutes: 5') },
    /when: is missing/,
    /:2: on: .*use when/,
    /:5: safe-outputs: .*use output/,
    /:7: timeout-minutes: .*use budget\.seconds/,
  );
});

test('definitions / built-in generals / a file with such a name adds instructions and nothing else', () => {
  assert.deepEqual(
    definitionsOf({ 'qa.md': 'A', 'security-general.md': markdown('# Ours\nname: security', 'B') }).extensions,
    [
      { file: 'qa.md', general: 'quality-assurance-general', instructions: 'A' },
      { file: 'security-general.md', general: 'security-general', instructions: 'B' },
    ],
  );
  assertProblems(
    { 'security.md': markdown('when: issue\ntools: []') },
    /:2: when: cannot be changed/,
    /:3: tools: cannot be changed/,
  );
  assertProblems({ 'security.md': 'A', 'security-general.md': 'B' }, /same general as security-general\.md/);
});

test('definitions / a budget must hold the prompt, which grows with the instructions', () => {
  const file = (tokens: number, body?: string) => ({
    'a.md': markdown(`when: issue\nbudget: { tokens: ${tokens} }`, body),
  });
  for (const tokens of [-1, 100, 1_000])
    assertProblems(file(tokens), /budget\.tokens: cannot hold the prompt.*at least 16000/);
  assertProblems(file(16_000));
  assertProblems(file(16_000, 'Be exact. '.repeat(1_500)), /at least 21000/);
});
