import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse, stringify } from 'yaml';
import { EvalCaseSchema } from '../../../agents/runtime/eval/cases.ts';
import { REAL_FILE_SYSTEM } from '../../../daemon/node/config/files.ts';
import { loadSettings } from '../../../daemon/node/config/load.ts';
import { parseDefinitions } from '../../../protocols/definitions/parse-definitions.ts';
import { asMeshError } from '../../../protocols/errors.ts';
import { ManifestSchema } from '../../../protocols/manifest.ts';
import { readRepositorySettings } from '../../../protocols/repositories/read-repository-settings.ts';
import { formatProblem } from '../../../protocols/settings/problem.ts';
import { readPolicy } from '../../../roles/policy/orgs/read-policy.ts';
import { blocksOf, readSection } from '../../journeys/manual.ts';
import { PAGES, read as readPage } from './pages.ts';

/** Top-level keys of `.mindmesh.yaml`. */
const OF_REPOSITORIES = /^(?:reviews|tests):/m;
/** Top-level key of `orgs.yaml`. */
const OF_POLICIES = /^orgs:/m;
/** Top-level key that only the `routes.yaml` of a set has. */
const OF_SETS = /^paused:/m;
/** Settings of other programs. */
const OF_OTHERS =
  /^(?:configMapGenerator|apiVersion|model_list|on|receivers|repos|route|review(?:-comments)?|scrape_configs):/m;

/** A snippet is part of the settings of a node that is in a mesh and may write at GitHub. */
const ENVIRONMENT = {
  HOME: '/root',
  GITHUB_TOKEN: 'of-an-account',
  MINDMESH_SECRET: 'secret-of-the-mesh-32-characters',
};
const PEER = '12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp';

async function problemOf(block: string): Promise<string | undefined> {
  if (OF_POLICIES.test(block)) {
    const read = readPolicy(block.replaceAll('KEY', 'A'.repeat(43)), { file: 'orgs.yaml' });
    return read.ok ? undefined : read.problems.map(formatProblem).join('\n');
  }
  if (OF_SETS.test(block))
    return parseDefinitions([{ name: 'routes.yaml', text: block }]).problems.map(formatProblem)[0];
  if (OF_REPOSITORIES.test(block)) return readRepositorySettings(block).problems[0];
  const content = Buffer.from(block.replace('12D3KooW…', PEER));
  const read = (path: string) => Promise.resolve(path.endsWith('mindmesh.yaml') ? content : undefined);
  try {
    await loadSettings({
      cwd: '/etc/mindmesh',
      env: ENVIRONMENT,
      file: 'mindmesh.yaml',
      files: { ...REAL_FILE_SYSTEM, read },
    });
    return undefined;
  } catch (error) {
    return asMeshError(error).message;
  }
}

/** Helm's values hold one configuration for each part. */
function splitHelmValues(block: string): string[] {
  if (!/^(?:settings|expose|nodeSelector|agentEgress|existingSecrets):|^generals:\n +\S+\.md:/m.test(block))
    return [block];
  return Object.values(parse(block).settings ?? {}).map((part) => stringify(part));
}

describe('the manual', () => {
  for (const page of PAGES) {
    const blocks = blocksOf(readPage(page), 'yaml')
      .filter((block) => !OF_OTHERS.test(block))
      .flatMap(splitHelmValues);
    if (blocks.length > 0) {
      it(`docs / ${page} / every configuration that it shows is valid`, async () => {
        const problems = await Promise.all(blocks.map(problemOf));
        assert.deepEqual(
          problems.filter((problem) => problem !== undefined),
          [],
        );
      });
    }
  }

  it('docs / docs/generals.md / the example manifest and cases are valid', () => {
    const [manifest = ''] = blocksOf(readSection('docs/generals.md', '### Add a general with a manifest'), 'json');
    const [example = ''] = blocksOf(readSection('docs/generals.md', '### Test a general'), 'json');
    ManifestSchema.parse(JSON.parse(manifest));
    const { cases } = JSON.parse(example);
    assert.equal(cases.length, 2);
    for (const each of cases) EvalCaseSchema.parse(each);
  });
});
