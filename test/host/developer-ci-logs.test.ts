// Go, pytest, cargo, Node, Maven and Maven Central.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertInPrompts, readFailedJobs } from '../support/failed-jobs.ts';
import { never, withBuilds } from './build-world.ts';
import { FAILING_PROJECTS } from './failing-projects.ts';

for (const [name, { files, commands, expected }] of Object.entries(FAILING_PROJECTS)) {
  test(`host / CI logs / a failure of ${name} before 5 000 more lines is in the prompts`, { timeout: 600_000 }, () =>
    withBuilds(files, async ({ open }) => {
      const workspace = await open();
      for (const command of commands) {
        const { output } = await workspace.run(
          { argv: ['sh', '-c', `(${command}) 2>&1 | cat`], keepBytes: 2 ** 24 },
          never,
        );
        assert.ok(output.split('\n').length > 5_000, output);
        assertInPrompts((await readFailedJobs([output])).text, expected);
      }
    }),
  );
}
