import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { knock } from './knock.ts';
import { inNamespace, type Manifest } from './namespace.ts';
import { loadNodeImage } from './own-images.ts';

before(loadNodeImage);

const DEPLOY = join(import.meta.dirname, '../../deploy');

test('cluster / network policy / the deployed policy lets a run reach the model gateway and nothing else of the nodes', async () => {
  await inNamespace(async (ops) => {
    const names = ['mindos-orchestrator', 'gitlens-aggregator'];
    const [orchestrator, other] = await Promise.all(names.map((name) => ops.serve(name, 'in', [8090, 8091])));
    await inNamespace(async (runs) => {
      await runs.apply(policyOfRuns(ops.name));
      const closed = [`${orchestrator}:8090`, `${other}:8090`, `${other}:8091`];
      const said = await runs.runJob('run', knock(closed, `${orchestrator}:8091`));
      assert.equal(said, 'silence silence silence open\n');
    });
  });
});

test('cluster / network policy / other organisations reach the border of the orchestrators and nothing else', async () => {
  await inNamespace(async (ops) => {
    const orchestrator = await ops.serve('mindos-orchestrator', 'in', [7947, 8090, 7946]);
    await ops.apply(policyIn(readFileSync(join(DEPLOY, 'orgs/border.yaml'), 'utf8'), 'mindmesh-border'));
    await inNamespace(async (elsewhere) => {
      const script = knock([`${orchestrator}:8090`, `${orchestrator}:7946`], `${orchestrator}:7947`);
      assert.equal(await elsewhere.runJob('partner', script), 'silence silence open\n');
    });
  });
});

/** Returns the deployed policy. @param ops name of the orchestrators' namespace in this test */
function policyOfRuns(ops: string): Manifest {
  const text = readFileSync(join(DEPLOY, 'talos/network-policies.yaml'), 'utf8');
  return policyIn(text.replaceAll('metadata.name: ops }', `metadata.name: ${ops} }`), 'runs');
}

/** Returns the policy of this name, without its namespace. */
function policyIn(text: string, name: string): Manifest {
  const manifests = parseAllDocuments(text).map((each) => each.toJS());
  const shipped = manifests.find(({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name === name);
  return { ...shipped, metadata: { name } };
}
