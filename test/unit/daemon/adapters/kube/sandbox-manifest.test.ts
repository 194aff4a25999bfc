import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSandboxJob } from '../../../../../daemon/adapters/kube/sandbox/manifest.ts';
import type { SandboxPodSpec } from '../../../../../daemon/adapters/sandbox/shared/pods.ts';
import { JobSandboxes } from '../../../../../daemon/adapters/sandbox/workspace/jobs/job-sandboxes.ts';
import { ServicesSchema } from '../../../../../protocols/repositories/test-environment.ts';
import { configOf } from '../../node/config/loading.ts';

const GIB = 2 ** 30;

for (const [disk, services, expected] of [
  ['512MiB', [], 2],
  ['2GiB', [], 8],
  ['8GiB', [], 9],
  ['8GiB', [{ image: 'postgres:18', port: 5432 }], 8],
] as const) {
  test(`kube / sandbox / with ${disk} and ${services.length} services, a Pod requests ${expected} GiB`, async () => {
    const { sandbox } = (await configOf({ yaml: `sandbox: { disk: ${disk} }` })).config;
    const jobs = { ...sandbox.jobs, helperImage: 'helper' };
    const requested = Promise.withResolvers<SandboxPodSpec>();
    const admits = async (spec: SandboxPodSpec) => {
      requested.resolve(spec);
      return true;
    };
    const options = { ...jobs, cores: 1, checksIsolation: true, limits: { diskBytes: sandbox.disk } };
    await new JobSandboxes(options, { pods: { admits, start: () => assert.fail() } }).isAdmitted();
    const job = buildSandboxJob('a', { ...(await requested.promise), services: ServicesSchema.parse(services) }, jobs);
    assert.equal(job.spec.template.spec.containers[0]?.resources.requests['ephemeral-storage'], String(expected * GIB));
  });
}
