// Values with `settings.shared`, as `helm template` renders them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { containerOf, isWorkload, type Manifest } from '../../../scripts/bootstrap/manifest.ts';
import { HELM_3, HELM_4, HOME, readWarnings, render } from './render.ts';

function readConfig(objects: readonly Manifest[], namespace: string) {
  const found = objects.find(
    ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === 'mindmesh' && metadata.namespace === namespace,
  );
  return parse(found?.data?.['mindmesh.yaml'] ?? '');
}

test('chart / shared settings / they override the defaults, a part overrides them, and each part gets what it reads', () => {
  const shared = {
    node: { cluster: 'home' },
    ingest: { ack: 'local' },
    tools: { kubernetes: { enabled: true } },
    effects: { comments: true, checks: true },
  };
  for (const helm of [HELM_3, HELM_4]) {
    const objects = render({ ...HOME, settings: { shared, agents: { effects: { checks: false } } } }, { helm });
    const [ops, agents] = [readConfig(objects, 'ops'), readConfig(objects, 'agents')];
    assert.deepEqual([ops.node.cluster, agents.node.cluster], ['home', 'home']);
    assert.deepEqual([ops.ingest, ops.tools], [{ ack: 'local', proxies: ['10.244.0.0/16'] }, undefined]);
    assert.deepEqual([agents.ingest, agents.tools], [undefined, shared.tools]);
    assert.deepEqual([ops.effects, agents.effects], [shared.effects, { comments: true, checks: false }]);
  }
  assert.throws(
    () => render({ ...HOME, settings: { shared: { efects: {} } } }),
    /settings\.shared\.efects is an unknown value[^.]*\. Did you mean settings\.shared\.effects\?/,
  );
});

test('chart / shared settings / an image without a tag follows the chart, and an outdated tag is reported', () => {
  const renderImage = (image: string, settings: object = { shared: {} }) => {
    const objects = render({ ...HOME, image, settings });
    return [containerOf(objects.filter(isWorkload)[0] ?? assert.fail()).image, readWarnings(objects)];
  };
  assert.deepEqual(renderImage('registry:5000/mindmesh'), ['registry:5000/mindmesh:0.7.0', undefined]);
  assert.deepEqual(renderImage('mindmesh:main'), ['mindmesh:main', undefined]);
  assert.deepEqual(renderImage('mindmesh', {}), ['mindmesh', undefined]);
  assert.deepEqual(renderImage('mindmesh:v0.7.0'), ['mindmesh:v0.7.0', undefined]);
  for (const tag of ['0.4.0', 'v0.4.0'])
    assert.match(renderImage(`mindmesh:${tag}`, {})[1] ?? '', /Set the tag 0\.7\.0/);
});
