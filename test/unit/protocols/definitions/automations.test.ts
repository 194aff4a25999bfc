import assert from 'node:assert/strict';
import test from 'node:test';
import { isNodeTool } from '../../../../protocols/manifest.ts';
import { isReviewing } from '../../../../roles/orchestrator/routing/definitions/route-table.ts';
import { assertProblems, definitionsOf, generalOf, markdown } from './parsing.ts';

const WEEKLY = 'when: { schedule: "@weekly", repositories: [acme/*] }';

test('definitions / campaigns / they read a repository, answer in the chat, and have no route if manual', () => {
  const repositories = ['acme/*', '!acme/old'];
  for (const trigger of ['schedule: "@weekly"', 'events: manual']) {
    const general = generalOf(`when: { ${trigger}, repositories: ${JSON.stringify(repositories)} }\nwhere: [eu, us]`);
    const { tools, output } = general.manifest;
    assert.ok(tools.includes('read_file') && !tools.some(isNodeTool));
    assert.deepEqual([output, general.repositories], ['chat', repositories]);
    assert.deepEqual(
      [
        general.isManual,
        ...general.routes.map(({ strategy, priority, schedule }) => [strategy, priority, schedule?.repositories]),
      ],
      trigger.includes('manual') ? [true] : [undefined, ['load_balanced', 'low', repositories]],
    );
  }
});

test('definitions / proposals / they have low priority, review nothing, and get no alerts', () => {
  for (const output of ['issue', 'pull-request']) {
    for (const when of ['pull_request', 'ci_failed', 'issue_commented', '{ events: pr_merged, paths: src/ }']) {
      const general = generalOf(`when: ${when}\noutput: ${output}`);
      assert.deepEqual([isReviewing(general), ...general.routes.map(({ priority }) => priority)], [false, 'low']);
    }
  }
  assert.match(String(generalOf('when: needs_attention\noutput: issue').routes[0]?.except?.[0]?.type), /alertmanager/);
});

test('definitions / digest / it covers the name and the text, but not line ends or a byte order mark', () => {
  const digestOf = (text: string, file = 'a.md') => definitionsOf({ [file]: text }).generals[0]?.digest;
  const text = markdown(`${WEEKLY}\noutput: pull-request`, 'Upgrade.\nTest.');
  for (const same of [`\uFEFF${text}`, text.replaceAll('\n', '\r\n'), text.trimEnd()])
    assert.equal(digestOf(same), digestOf(text));
  const others = [digestOf(text, 'b.md'), digestOf(`${text}Push.`), digestOf(text.replace('acme', 'globex'))];
  assert.equal(new Set([digestOf(text), ...others]).size, 4);
});

test('definitions / automations / each combination that cannot work has one error with a fix', () => {
  const shared: [string, RegExp][] = [
    ['tools: kube_logs, grep, ask_general', /tools: .*outside its repository.*remove kube_logs, ask_general/],
    ['tools: comment', /tools: .*only reads.*remove comment/],
    ['tools: label', /tools: .*only reads.*remove label/],
    ['where: each-cluster', /where: .*use any/],
    ['approval: comment', /approval: has no effect/],
    ['labels: [bug]', /labels: has no effect/],
  ];
  for (const start of [WEEKLY, 'when: manual', 'when: issue\noutput: issue', `${WEEKLY}\noutput: pull-request`])
    for (const [line, problem] of shared) assertProblems({ 'a.md': markdown(`${start}\n${line}`) }, problem);
  const cases: [string, RegExp][] = [
    [`${WEEKLY}\noutput: comment`, /:3: output: .*use issue, pull-request or chat/],
    ['when: manual\noutput: label', /use issue, pull-request or chat/],
    ['when: manual\ntrust: owner', /trust: has no effect/],
    ['when: { repositories: [acme/*, "!acme/old"] }', /`events: manual` or other events beside repositories/],
    ['when: manual\ntools: read_diff, grep', /remove read_diff/],
    ['when: [manual, issue]', /remove manual/],
    ['when: { events: manual, schedule: "@daily", repositories: "*" }', /generals run/],
    ['when: { events: manual, branches: dev }', /when\.branches: .*default branch/],
    ['when: { events: manual, repositories: all }', /"\*" for all/],
    ['when: { events: manual, repositories: "!acme/old" }', /only excludes/],
    ['when: { events: issue, repositories: [acme/*, "!acme/old"] }', /cannot exclude/],
    ['when:\n  events: manual\n  repositories:\n    - acme/*\n    - !acme/old', /quote/],
    ['when: { schedule: "@daily" }\noutput: issue', /add when\.repositories/],
    ['when: [alert, issue]\noutput: issue', /which alert does not provide/],
    ['when: question\noutput: pull-request', /such as manual/],
    ['when: needs_attention\noutput: issue\nincidents: on', /gets no alerts/],
    ['when: issue\noutput: issue\ndata: { type: object }', /data: has no effect/],
    ['when: { events: commit_graph, paths: src/ }\noutput: issue', /use the event pr_merged/],
    ['when: manual\noutput: PR', /did you mean pull-request/],
    ['when: manual\noutput: pull_request', /did you mean pull-request/],
    ['when: manual\noutput: create-issue', /did you mean issue/],
    ['when: manual\nrepos: acme/*', /use when\.repositories/],
    ['when: manual\nsafe-outputs: { create-issue: {} }', /issue or pull-request/],
    ['when: workflow_dispatch', /did you mean manual/],
    ['when: { manual: true }', /events: manual/],
    ['when: { slash_command: fix }', /use when\.command/],
    ['when: { cron: "@daily" }', /use when\.schedule/],
  ];
  for (const [frontMatter, problem] of cases) assertProblems({ 'a.md': markdown(frontMatter) }, problem);
});
