import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SandboxPodSpec, SandboxPods } from '../../../../../../../daemon/adapters/sandbox/shared/pods.ts';
import { JobSandboxes } from '../../../../../../../daemon/adapters/sandbox/workspace/jobs/job-sandboxes.ts';

const OPTIONS = {
  images: ['node', 'postgres'],
  mirror: 'mirror.test',
  cores: 1,
  helperImage: 'mindmesh',
  checksIsolation: true,
};
const NO_POD = new Error('this cluster starts no Pod');

/** Starts a sandbox with one service on a cluster that only records the requested Pods. */
function startSandbox(image: string, serviceImage: string) {
  const requested: SandboxPodSpec[] = [];
  const pods: SandboxPods = {
    admits: async () => true,
    async start(spec) {
      requested.push(spec);
      throw NO_POD;
    },
  };
  const services = [{ image: serviceImage, port: 5432, env: {}, args: [], user: 999 }];
  const sandbox = new JobSandboxes(OPTIONS, { pods }).open({ key: 'work', services, findImage: async () => image });
  return { requested, started: sandbox.start({}, new AbortController().signal) };
}

const DENIED = [
  { of: 'the tests', image: 'redis:8', serviceImage: 'postgres:18' },
  { of: 'a service', image: 'node:22', serviceImage: 'redis:8' },
];
for (const { of, image, serviceImage } of DENIED) {
  test(`sandbox / jobs / no Pod is requested if the image of ${of} is not allowed`, async () => {
    const { requested, started } = startSandbox(image, serviceImage);
    await assert.rejects(started, { code: 'sandbox-unavailable', message: /the image redis:8 is not allowed/ });
    assert.deepEqual(requested, []);
  });
}

test('sandbox / jobs / allowed images of tests and services come from the mirror', async () => {
  const { requested, started } = startSandbox('node:22', 'postgres:18');
  await assert.rejects(started, NO_POD);
  assert.deepEqual(
    requested.flatMap(({ image, services }) => [image, ...services.map((each) => each.image)]),
    ['mirror.test/library/node:22', 'mirror.test/library/postgres:18'],
  );
});
