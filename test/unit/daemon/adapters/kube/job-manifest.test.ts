import { test } from 'node:test';
import { buildEditorManifests } from '../../../../../daemon/adapters/kube/editor-manifest.ts';
import {
  buildClaimManifest,
  buildContentManifests,
  buildJobManifest,
  buildOwnedMetadata,
} from '../../../../../daemon/adapters/kube/job-manifest.ts';
import { assertGolden } from '../../../../support/golden.ts';
import { EDITED, JOB_SETTINGS, jobOrder } from './kube-orders.ts';

const { workspace: _, ...fresh } = jobOrder({ gitSecrets: ['github-pat-ada'], envFromSecrets: [], deadlineMs: 90_500 });

test('kube / job manifest / a code run has a persistent workspace', () => {
  const order = jobOrder();
  const settings = { ...JOB_SETTINGS, storageClass: 'fast' };
  assertGolden('kube/code-run', {
    job: buildJobManifest(order, settings),
    ...buildContentManifests(order, 'the-uid-of-the-job'),
    claim: buildClaimManifest('trader-task-7-0a1b2c3d', settings),
  });
});

test('kube / job manifest / a docs run starts with an empty workspace', () => {
  assertGolden('kube/docs-run', { job: buildJobManifest(fresh, JOB_SETTINGS) });
});

test('kube / job manifest / an editor has its own password and folders, and shares the workspace of its agent', () => {
  assertGolden('kube/edited-run', {
    job: buildJobManifest(fresh, EDITED),
    ...buildEditorManifests(buildOwnedMetadata(fresh, 'the-uid-of-the-job'), 'sesame'),
  });
});
