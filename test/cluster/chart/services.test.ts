import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { V1Service } from '@kubernetes/client-node';
import { HELM_3, HELM_4, HOME, ISSUER, PARTNERS, readWarnings, render, TAILNET } from './render.ts';

const RANGES = ['192.0.2.0/24', '2001:db8::/32'];

const expose = (given: object) => ({ ...HOME, expose: { address: 'mesh.example.org', ...given } });
const partners = (partnerService: object) => ({ ...HOME, org: { issuer: ISSUER, partners: PARTNERS, partnerService } });

function renderService(name: string, values: object): V1Service | undefined {
  return render(values).find(({ kind, metadata }) => kind === 'Service' && metadata.name === name);
}

for (const [name, configure] of [
  ['mindmesh-exposed', expose],
  ['mindmesh-border', partners],
] as const) {
  test(`chart / services / ${name} takes annotations, source ranges and a class`, () => {
    const spec = { loadBalancerSourceRanges: RANGES, loadBalancerClass: 'example.org/internal' };
    const values = {
      ...configure({ ...spec, annotations: { internal: true } }),
      commonAnnotations: { internal: 'false', owner: 'ada' },
    };
    const service = renderService(name, values);
    assert.deepEqual(service?.metadata?.annotations, { internal: 'true', owner: 'ada' });
    assert.deepEqual(service?.spec, { ...renderService(name, configure({}))?.spec, ...spec });
  });

  test(`chart / services / no empty or malformed entry opens ${name} to everyone`, () => {
    for (const helm of [HELM_3, HELM_4]) {
      for (const loadBalancerSourceRanges of [null, [], [''], [null]]) {
        assert.throws(
          () => render(configure({ loadBalancerSourceRanges }), { helm }),
          /loadBalancerSourceRanges(\[0\] is not a network| is empty).*0\.0\.0\.0\/0 to allow every address/,
        );
      }
    }
    for (const range of ['192.0.2.7', '192.0.2.0/33', '192.0.2.256/32', RANGES.join()])
      assert.throws(
        () => render(configure({ loadBalancerSourceRanges: [RANGES[0], range] })),
        /\[1\] is not a network/,
      );
    assert.throws(() => render(configure({ annotations: { internal: null } })), /annotations\/internal/);
  });
}

test('chart / services / source ranges are rejected where Kubernetes would ignore them', () => {
  const restricted = { loadBalancerSourceRanges: RANGES };
  assert.throws(() => render(expose({ ...restricted, type: 'NodePort' })), /not a NodePort\. Remove it.*your firewall/);
  for (const values of [expose({ ...restricted, type: 'Tailnet' }), partners(restricted)])
    assert.throws(() => render({ ...values, tailnet: TAILNET }), /not a Tailnet.*policy of your tailnet/);
  assert.throws(() => render(expose({ type: 'NodePort', loadBalancerClass: 'internal' })), /only to a LoadBalancer/);
});

test('chart / services / a LoadBalancer with kept values can become a NodePort', () => {
  const reset = { loadBalancerSourceRanges: ['0.0.0.0/0'], loadBalancerClass: '', externalTrafficPolicy: 'Local' };
  assert.deepEqual(renderService('mindmesh-exposed', expose({ type: 'NodePort', ...reset }))?.spec, {
    ...renderService('mindmesh-exposed', expose({ type: 'NodePort' }))?.spec,
    externalTrafficPolicy: 'Local',
  });
});

test('chart / services / node ports outside the default range are reported', () => {
  const warn = (port: number, type: string) => readWarnings(render(expose({ address: `example.org:${port}`, type })));
  for (const port of [29_999, 32_767]) assert.match(warn(port, 'NodePort') ?? '', /Use a port from 30000 to 32766/);
  for (const port of [30_000, 32_766]) assert.equal(warn(port, 'NodePort'), undefined);
  assert.equal(warn(7000, 'LoadBalancer'), undefined);
});

test('chart / services / a malformed address is rejected with the right form', () => {
  for (const helm of [HELM_3, HELM_4]) {
    for (const address of ['https://mesh.example.org', 'mesh.example.org/enrol', 7000, true])
      assert.throws(() => render(expose({ address }), { helm }), /expose\.address is .*: write HOST or HOST:PORT/);
  }
});
