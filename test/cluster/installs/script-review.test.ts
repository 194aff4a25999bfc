// An operator goes from an empty cluster to the first review with the script, as docs/kubernetes.md says.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Forge, startForge } from '../clusters/forge.ts';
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
});
