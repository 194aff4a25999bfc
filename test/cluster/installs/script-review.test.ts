// An operator goes from an empty cluster to the first review with the script, as docs/kubernetes.md says.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { PORTS } from '../../../protocols/names.ts';
import { blocksOf, fillIn, readPage, readSection } from '../../journeys/manual.ts';
import { type Forge, startForge } from '../clusters/forge.ts';
import { kubectl } from '../kubectl.ts';
import { inNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';
import { type FirstReview, prepareFirstReview } from './first-review.ts';

describe('cluster / installs / script / the first review', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-script-'));
  const checkout = join(dir, 'checkout');
  let forge: Forge;
  let guide: FirstReview;

  before(async () => {
    mkdirSync(checkout);
    forge = await startForge();
    guide = await prepareFirstReview(forge, checkout, '## Install an organisation', 2);
  });

  after(async () => {
    await Promise.all([guide?.stop(), forge?.stop()]);
    rmSync(dir, { recursive: true });
  });

  test('after the commands of the page, a pull request gets a finding with its fix', async () => {
    await guide.type(guide.commands);
    await guide.assertReviewed();
  });

  test('status has no warning', () => guide.assertNoWarning());

  test('the same commands change nothing', () => guide.assertRepeatable('../acme'));

  test('a service in another namespace answers for an applied general', async () => {
    await loadNodeImage();
    await inNamespace(async (team) => {
      await team.serve('issue-check', JSON.stringify({ analysis: 'The service has answered.' }));
      const [endpoints] = blocksOf(readSection('docs/kubernetes.md', '## Add a service'), 'yaml');
      appendFileSync(join(dir, 'acme/mindmesh.yaml'), fillIn(endpoints, { 'tools:8000': team.name }));
      writeFileSync(join(dir, 'acme/keys/issue-check-token'), 'the-token-of-the-service');
      await guide.type(guide.commands);

      const host = await kubectl([
        'get',
        'service/mindos-orchestrator',
        '-n',
        'mindmesh',
        '-ojsonpath={.spec.clusterIP}',
      ]);
      const exports = fillIn(blocksOf(readSection('docs/automations.md', '### In Kubernetes'), 'sh')[0], {
        'http://localhost:8090': `http://${host}:${PORTS.orchestrator}`,
      });
      mkdirSync(join(checkout, 'generals'));
      writeFileSync(join(checkout, 'generals/issue-check.md'), readPage('examples/services/issue-check.md'));
      const output = await guide.type(`${exports}mindmesh apply generals\nmindmesh ask Ready? --general issue-check`);
      assert.match(output, /The service has answered/);
    });
  });
});
