import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TOTAL_MS } from '../../../agents/cluster/leads/find.ts';
import type { DiagnosisView } from '../../../protocols/api/diagnosis.ts';
import {
  type CrowdOptions,
  HANGING_GROUP,
  HEAVY_GROUP,
  startCrowdedApiServer,
} from '../../support/node-tools/crowded-api-server.ts';
import { formatKubeconfig } from '../../support/node-tools/shop-api-server.ts';
import { startRig } from './rig.ts';

const MAX_RSS_MIB = 256;
/** For the start of the program on a busy machine. */
const START_MS = 5_000;
/** `maxRSS` of the process would include the memory of this test, from which it was forked. */
const REPORT_PEAK = `process.on('exit', () => console.error(require('node:fs').readFileSync('/proc/self/status', 'utf8')));`;

const CROWDS: Readonly<Record<string, CrowdOptions>> = {
  '200 objects of 1 MB': { objects: 200, objectBytes: 1e6 },
  '20 000 objects of 10 kB': { objects: 20_000, objectBytes: 1e4 },
  'one page of 200 MB and no aggregated discovery': {
    objects: 200,
    objectBytes: 1e6,
    ignoresLimit: true,
    isPlain: true,
  },
};

for (const [name, crowd] of Object.entries(CROWDS))
  test(`diagnose / keeps its deadline and memory with 300 kinds, an API that hangs, and ${name}`, {
    skip: process.platform !== 'linux',
  }, async (t) => {
    const rig = await startRig(t);
    const api = await startCrowdedApiServer(rig.api.url, crowd);
    t.after(api.close);
    rig.write('kubeconfig', formatKubeconfig({ prod: api.url }));
    rig.write('peak.cjs', REPORT_PEAK);
    const started = performance.now();
    const { code, out, err } = await rig.start(['-o', 'json'], { NODE_OPTIONS: '--require ./peak.cjs' }).ended;
    const ms = Math.round(performance.now() - started);
    const peakMib = Math.round(Number(/^VmHWM:\s+(\d+)/m.exec(err)?.[1]) / 1_024);
    t.diagnostic(`${ms} ms, ${peakMib} MiB, ${api.listed.size} custom kinds listed`);
    assert.equal(code, 1, err);
    const { leads, unread, skipped } = JSON.parse(out) as DiagnosisView;
    assert.equal(leads[0]?.object, 'Deployment shop/orders');
    assert.ok(ms <= TOTAL_MS + START_MS && peakMib <= MAX_RSS_MIB, `${ms} ms, ${peakMib} MiB`);
    assert.ok(api.listed.has(`reports.${HEAVY_GROUP}`));
    const gaps = [...unread, ...skipped].join('\n');
    t.diagnostic(gaps);
    for (const group of [HEAVY_GROUP, HANGING_GROUP]) assert.ok(gaps.includes(group), `${group} is not in: ${gaps}`);
  });
