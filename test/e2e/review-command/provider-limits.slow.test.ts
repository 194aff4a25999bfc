import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Dialect, Refusal } from '../../support/model-servers/model-server.ts';
import { openAi } from '../../support/model-servers/openai.ts';
import { finding, LOGIN, startRig } from './rig.ts';

test('e2e / review command / refused content names its category, and the suggested fallback reviews it', async (t) => {
  const dialect: Dialect = async (request, mind) => {
    if (request.body.model === 'gpt-6-luna') throw new Refusal(400, { error: { code: 'cyber_policy', message: 'No' } });
    return openAi(request, mind);
  };
  const rig = await startRig(t, finding(), dialect);
  rig.write({ 'src/login.ts': LOGIN });
  const refused = await rig.json(['--general', 'code-review', '--model', 'gpt-6-luna']);
  const { problem, fix } = refused.generals[0] ?? {};
  assert.equal(refused.code, 6);
  assert.match(`${problem} ${fix}`, /category: cyber.*Add a fallback model.*model\.classes.*--model/);

  const models = ['openai/gpt-6-luna', 'openai/gpt-6.2-sol'];
  rig.write({ 'mindmesh.yaml': JSON.stringify({ model: { classes: { small: models, large: models } } }) }, rig.home);
  const { state } = await rig.json(['--general', 'code-review', '--config', join(rig.home, 'mindmesh.yaml')]);
  assert.equal(state, 'complete');
});

test('e2e / review command / a change above the tokens per minute is reviewed in batches, with a note', async (t) => {
  const dialect: Dialect = async (request, mind) => {
    const tokens = Math.ceil(JSON.stringify(request.body).length / 4);
    const message = `Request too large for gpt-6.2-sol on tokens per min (TPM): Limit 20000, Requested ${tokens}.`;
    if (tokens > 20_000) throw new Refusal(429, { error: { message, code: 'rate_limit_exceeded' } });
    return openAi(request, mind);
  };
  const rig = await startRig(t, finding(), dialect);
  const lines = Array.from(
    { length: 1_200 },
    (_, at) => `export const fee${at} = (order) => order.net * ${at} + order.tax;\n`,
  );
  rig.write({ 'src/fees.js': lines.join('') });
  const { state, notes } = await rig.json(['--general', 'code-review']);
  assert.equal(state, 'complete');
  assert.match(notes.join('\n'), /allows 20000 tokens per minute.*split the review into batches\. Raise the limit/);
  assert.match(rig.prompts(), /fee0 .*fee1199 /s);
  assert.equal(rig.server.requests.filter(({ status }) => status === 429).length, 1);
});
