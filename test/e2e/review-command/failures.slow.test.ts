import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Dialect, Refusal } from '../../support/model-servers/model-server.ts';
import { openAi } from '../../support/model-servers/openai.ts';
import { DEFECT, finding, LOGIN, startRig } from './rig.ts';

test('e2e / review command / a refused key, an outage and an unread file each exit with 6, and say why', async (t) => {
  let refuse: (text: string) => number | undefined = () => 401;
  const dialect: Dialect = async (request, mind) => {
    const status = refuse(JSON.stringify(request.body));
    if (status !== undefined) throw new Refusal(status, { error: { message: 'Not today' } });
    return openAi(request, mind);
  };
  const rig = await startRig(t, finding(DEFECT), dialect);
  rig.write({ 'src/login.ts': LOGIN });
  const refused = await rig.review([]);
  assert.equal(refused.code, 6);
  assert.match(refused.out, /^Not reviewed\.\n[\s\S]*why: [\s\S]*401 Not today[\s\S]*fix: Check the API key/);

  refuse = (text) => (text.includes('You are security-general') ? 503 : undefined);
  const down = await rig.json([]);
  assert.deepEqual([down.code, down.state, down.findings.length], [6, 'partial', 1]);
  assert.match(down.generals.find(({ state }) => state === 'not-done')?.problem ?? '', /is unavailable/);

  refuse = () => undefined;
  rig.write({ 'src/hidden.ts': 'run();\0\n' });
  const unread = await rig.review(['--general', 'code-review']);
  assert.equal(unread.code, 6);
  assert.match(unread.out, /^Partly reviewed[\s\S]*unread: 1 of 2 files: src\/hidden\.ts\n {2}fix: /);
});
