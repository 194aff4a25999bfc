import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const BILLING = { name: 'billing.md', text: '---\nwhen: { paths: [billing/] }\n---\nCheck the rounding.\n' };
const PRICES = { name: 'prices.md', text: '---\nwhen: { paths: [prices/] }\n---\nCheck the currency.\n' };
const PLACE = { cluster: 'test', region: 'test', preferredPort: 0, runsAppliedSets: true } as const;

describe('an orchestrator that applies a directory', () => {
  const root = mkdtempSync(join(tmpdir(), 'mindmesh-dir-'));
  const dir = join(root, 'generals');
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;

  const save = ({ name, text }: typeof BILLING) => writeFileSync(join(dir, name), text);
  const readLog = () => readFileSync(nodeFilePaths(mesh.nodes[0]?.dir ?? '').log, 'utf8');
  const awaitWarning = (pattern: RegExp) => waitFor(String(pattern), () => pattern.test(readLog()));
  const awaitFiles = (...files: (typeof BILLING)[]) =>
    waitFor('the general’s node to have the set', async () => {
      assert.deepEqual((await mesh.client('worker').exportDefinitions({})).files, files);
      return true;
    });

  async function applyByHand(...files: (typeof BILLING)[]) {
    const { current } = await mesh.client('ops').definitions();
    const request = { files, removeReviews: true, replaceAll: true, replaces: current?.id ?? null };
    return mesh.client('ops').applyDefinitions(request);
  }

  before(async () => {
    mkdirSync(dir);
    ({ mesh, end } = await testMesh({
      nodes: [
        { ...PLACE, name: 'ops', role: 'orchestrator', generals: [], overrides: { definitions: { dir } } },
        { ...PLACE, name: 'worker', role: 'general', generals: ['security-general'] },
      ],
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await end?.();
    rmSync(root, { recursive: true });
  });

  it('e2e / definitions.dir / it replaces a set that was applied by hand only when it has all of its files', async () => {
    await applyByHand(BILLING);
    save(PRICES);
    await awaitWarning(/would remove billing\.md, which was applied by hand/);
    await awaitFiles(BILLING);
    save(BILLING);
    await awaitFiles(BILLING, PRICES);
    await assert.rejects(applyByHand(BILLING), /comes from the directory/);
  });

  it('e2e / definitions.dir / an invalid file changes nothing, and an empty directory removes the generals', async () => {
    save({ name: 'typo.md', text: '---\nwehn: {}\n---\nText.\n' });
    await awaitWarning(/typo\.md:2/);
    await awaitFiles(BILLING, PRICES);
    for (const name of [BILLING.name, PRICES.name, 'typo.md']) rmSync(join(dir, name));
    await awaitFiles();
    assert.equal((await applyByHand(PRICES)).set.version, 4);
  });
});
