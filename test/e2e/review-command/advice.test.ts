import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerWith, DEFECT, finding, isAskedAs, LOGIN, startRig } from './rig.ts';

test('e2e / review command / a hold is shown under the verdict, and -o wide shows what else the models wrote', async (t) => {
  const hold = {
    summary: 'Hold: no rollback.',
    findings: [],
    recommendations: ['Add one.'],
    confidence: 0.9,
    rollout: 'hold',
  };
  const rig = await startRig(t, (asked) => (isAskedAs(asked, 'deployment') ? { value: hold } : finding()(asked)));
  rig.write({ 'deploy/app.yaml': 'replicas: 2\n' });
  const { out } = await rig.review(['-o', 'wide']);
  assert.match(out, /^No defects found\.\nRollout advice: Hold: no rollback\. Add one\.\n.*^Code review: Read\.$/ms);
  assert.equal(out.match(/Hold/g)?.length, 1);
});

test('e2e / review command / no advice to ship is shown with a serious finding', async (t) => {
  const ship = { ...answerWith([]).value, summary: 'Ausliefern: keine Risiken.', rollout: 'ship' };
  const rig = await startRig(t, (asked) => (isAskedAs(asked, 'deployment') ? { value: ship } : finding(DEFECT)(asked)));
  rig.write({ 'src/login.ts': LOGIN, Dockerfile: 'FROM node:24\n' });
  const { out } = await rig.review(['-o', 'wide']);
  assert.match(
    out,
    /^Found 1 defect: 1 high\..*^Deployment joined: the change has a deployment file \(Dockerfile\)\.$/ms,
  );
  assert.doesNotMatch(out, /Ausliefern/);
});
