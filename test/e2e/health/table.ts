import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Concern } from '../../../protocols/api/operator.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Org, type OrgOptions, startOrg } from './org.ts';

/** One row of the table. */
export interface Fault {
  readonly title: string;
  /** The node that is asked: never the one that has the fault. */
  readonly seenOn: string;
  readonly problem: RegExp;
  /** Matches the part of the fix that `mend` follows. */
  readonly fix: RegExp;
  cause(org: Org): Promise<unknown>;
  mend(org: Org, concern: Concern): Promise<unknown>;
}

const MINUTE_MS = 60_000;

/**
 * Causes each fault in turn in one healthy mesh. `status` on another node has to name it within a minute, and after
 * its remedy the whole mesh has to be healthy again.
 */
export function testFaults(title: string, faults: readonly Fault[], options: OrgOptions = {}): void {
  describe(title, () => {
    let org: Org;
    let unmended: string | undefined;
    before(async () => {
      org = await startOrg(options);
    });
    after(() => org?.end());

    async function healthy(node: string): Promise<void> {
      const hasNoConcern = async () => {
        assert.deepEqual((await org.mesh.status(node)).concerns, []);
        const { code, stdout } = await org.mindmesh(node, 'status', '--check');
        assert.equal(code, 0, stdout);
        return stdout.includes('No problems found.');
      };
      await waitFor(`${node} to report that nothing is wrong`, hasNoConcern, MINUTE_MS);
    }

    for (const { title, seenOn, problem, fix, cause, mend } of faults) {
      it(`e2e / health / ${title}`, async () => {
        assert.equal(unmended, undefined, 'an earlier row has left its fault in the mesh');
        unmended = title;
        await healthy(seenOn);
        await cause(org);
        const named = async () => {
          const { concerns } = await org.mesh.status(seenOn);
          return concerns.find((each) => problem.test(each.problem)) ?? assert.fail(JSON.stringify(concerns));
        };
        const concern = await waitFor(`${seenOn} to report ${problem}`, named, MINUTE_MS);
        assert.match(concern.fix, fix);
        const [plain, check] = await Promise.all([
          org.mindmesh(seenOn, 'status'),
          org.mindmesh(seenOn, 'status', '--check'),
        ]);
        assert.deepEqual([plain.code, check.code], [0, 1]);
        assert.match(plain.stdout, problem);
        await mend(org, concern);
        await healthy(seenOn);
        unmended = undefined;
      });
    }
  });
}
