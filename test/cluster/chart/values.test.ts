import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseInvite } from '../../../daemon/adapters/credentials/pasted-invite.ts';
import { isWorkload, refOf } from '../../../scripts/bootstrap/manifest.ts';
import { ChartValuesSchema, DEFAULT_VALUES } from '../../../scripts/build/packages/chart-values.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import {
  CHART,
  dir,
  HELM_3,
  HELM_4,
  HOME,
  INVITE,
  readAdvice,
  readWarnings,
  render,
  renderText,
  SHIPPED,
} from './render.ts';

const show = (what: string) => runProgram(HELM_4, ['show', what, CHART]);

test('chart / values / unknown ones are named without their content, and restart no Pod', () => {
  const content = 'must-not-appear';
  const values = {
    ...HOME,
    setings: { agents: content },
    NodeSelector: content,
    model: content,
    fullnameOverride: content,
    serviceAccount: { name: content },
    settings: { ...HOME.settings, agnets: content, github: content },
  };
  const expected = [
    'NodeSelector is an unknown value. Did you mean nodeSelector?',
    'fullnameOverride is an unknown value. Remove it.',
    'model is an unknown value. Move it below settings.shared, settings.ops or settings.agents.',
    'setings is an unknown value. Did you mean settings?',
    'serviceAccount.name is an unknown value. Remove it.',
    'settings.agnets is an unknown value. Did you mean settings.agents?',
    'settings.github is an unknown value. Move it below settings.shared, settings.ops or settings.agents.',
  ];
  for (const helm of [HELM_3, HELM_4]) {
    const objects = render(values, { helm });
    assert.equal(readWarnings(objects), expected.join(' '));
    assert.deepEqual(renderText(values, { helm }).match(/(?<=^# WARNING: ).*/gm), expected);
    assert.deepEqual(objects.filter(isWorkload), render(HOME, { helm }).filter(isWorkload));
  }
  const install = ['install', 'mindmesh', CHART, '--dry-run=client', '--values=-'];
  const output = runProgram(HELM_4, install, { input: JSON.stringify(values) });
  assert.deepEqual(output.match(/(?<=^WARNING: ).*/gm), expected);
  assert.ok(!output.includes(content));
});

test('chart / values / a misspelt section of the configuration is named before the nodes reject it', () => {
  assert.equal(
    readWarnings(render({ org: { invite: INVITE }, settings: { agents: { modle: { name: 'x' } } } })),
    'settings.agents.modle is an unknown value, so nodes will not start. Did you mean settings.agents.model?',
  );
});

test('chart / values / a misspelt setting is named at any depth, but not a key that the user chooses', () => {
  const model = {
    nmae: 'x',
    providers: [{ name: 'local' }, { baseURL: 'x' }],
    budgets: { generals: { 'my-general': { usd: 1, token: 1 } } },
  };
  const settings = { ops: { model, tools: { prometheus: { headers: { 'X-Scope': 'a' } } }, log: 'debug', mesh: {} } };
  for (const helm of [HELM_3, HELM_4]) {
    assert.deepEqual(
      renderText({ ...SHIPPED, settings }, { helm }).match(/(?<=^# WARNING: settings\.ops\.model\.).*/gm),
      [
        'nmae is an unknown value, so nodes will not start. Did you mean settings.ops.model.name?',
        'budgets.generals.my-general.token is an unknown value, so nodes will not start. Did you mean settings.ops.model.budgets.generals.my-general.tokens?',
        'providers[1].baseURL is an unknown value, so nodes will not start. Did you mean settings.ops.model.providers[1].baseUrl?',
      ],
    );
  }
  assert.equal(readWarnings(render({ ...SHIPPED, settings: { ops: { ...settings.ops, model: {} } } })), undefined);
});

test('chart / values / without a cluster, each value that places the data is required', () => {
  const { border, ...others } = HOME.namespaces;
  const cases = [
    [{}, 'profile, volumes.enabled, namespaces.ops, namespaces.agents, namespaces.jobs, namespaces.border'],
    [{ ...HOME, profile: null }, 'profile'],
    [{ ...HOME, volumes: { size: '20Gi' } }, 'volumes.enabled'],
    [{ ...HOME, namespaces: others }, 'namespaces.border'],
  ] as const;
  for (const helm of [HELM_3, HELM_4]) {
    for (const [values, missing] of cases)
      assert.throws(() => render(values, { helm }), new RegExp(`the values do not set ${missing}\\. `));
  }
  const workloads = render(readAdvice().forNewInstall).filter(isWorkload);
  assert.deepEqual(workloads.map(refOf).sort(), [
    'statefulset.apps/generals -n mindmesh-agents',
    'statefulset.apps/mindos-orchestrator -n mindmesh',
  ]);
});

test('chart / values / a line break in an unknown key stays in its comment', () => {
  const objects = render({ ...HOME, 'one\ntwo: 2\rthree': 1 });
  assert.equal(readWarnings(objects), 'one two: 2 three is an unknown value. Remove it.');
  assert.equal(objects.length, render(HOME).length);
});

test('chart / values / the keys of a parent chart and of YAML anchors are not unknown', () => {
  const parent = join(dir, 'parent');
  mkdirSync(join(parent, 'charts'), { recursive: true });
  runProgram('cp', [CHART, join(parent, 'charts')]);
  const dependencies = [{ name: 'mindmesh', version: '0.7.0', condition: 'mindmesh.enabled' }];
  writeFileSync(
    join(parent, 'Chart.yaml'),
    JSON.stringify({ apiVersion: 'v2', name: 'platform', version: '1.0.0', dependencies }),
  );
  const values = { global: { domain: 'example.org' }, shop: {}, mindmesh: { ...HOME, enabled: true, 'x-model': {} } };
  assert.deepEqual(render(values, { chart: parent }), render(HOME));
});

test('chart / values / one of the wrong type is reported and ignored, and an empty one is unset', () => {
  const wrong = {
    nodeSelector: 'pool=agents',
    tolerations: ['dedicated'],
    affinity: ['rack'],
    topologySpreadConstraints: { maxSkew: 1 },
    priorityClassName: 7,
    imagePullSecrets: [{ secret: 'company' }],
    commonLabels: ['team'],
    commonAnnotations: true,
    podLabels: 'tier',
    podAnnotations: { prometheus: { 'io/scrape': true } },
    serviceAccount: 'mindmesh',
  };
  const fill = (value: unknown) => Object.fromEntries(Object.keys(wrong).map((name) => [name, value]));
  const usual = render(HOME);
  for (const helm of [HELM_3, HELM_4]) {
    const objects = render({ ...HOME, ...wrong }, { helm });
    assert.deepEqual(objects.filter(isWorkload), usual.filter(isWorkload));
    assert.deepEqual(
      readWarnings(objects)
        ?.match(/(?<=^| )\w+(?=\S* is ignored)/g)
        ?.sort(),
      Object.keys(wrong).sort(),
    );
    for (const empty of [null, '']) assert.deepEqual(render({ ...HOME, ...fill(empty) }, { helm }), usual);
  }
});

test('chart / values / a text without an invite is reported, and never printed', () => {
  for (const invite of ['INVITE', INVITE.slice(0, -1), INVITE.replace(/#.*/, '')]) {
    assert.equal(
      readWarnings(render({ org: { invite } })),
      'org.invite is not a complete invite (URL#TOKEN.KEY). Copy it again from the output of `mindmesh org invite`.',
    );
  }
  const wrap = (lineBreak: string) => `mindmesh join ${INVITE.slice(0, 60)}${lineBreak}${INVITE.slice(60)}`;
  for (const invite of [`<${INVITE}>.\n`, ...[' \\\n  ', '\r\n> ', '│\n│ ', '\u200b'].map(wrap)]) {
    assert.ok(parseInvite(invite), invite);
    assert.equal(readWarnings(render({ org: { invite } })), undefined);
  }
});

test('chart / values / Helm shows the defaults, and a README with every value', () => {
  assert.deepEqual(parse(show('values'), { version: '1.1' }), DEFAULT_VALUES);
  const rows = show('readme').match(/(?<=^\| `)[\w.]+/gm) ?? [];
  assert.deepEqual([...new Set(rows.map((path) => path.split('.')[0]))], Object.keys(ChartValuesSchema.shape));
  assert.match(show('readme'), /^\| `ingress\.hosts\.webhooks` \| string \| `webhooks\.mindmesh\.example` \| \w/m);
});
