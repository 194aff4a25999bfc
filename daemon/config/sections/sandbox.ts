import * as z from 'zod';
import { duration } from '../../../protocols/settings/values.ts';
import type { Section } from '../section.ts';
import { size } from '../values.ts';

const schema = z
  .strictObject({
    enabled: z
      // compat: 78c75dc7 reads `on` and `true` as `auto`, so they must not start a sandbox.
      .enum(['auto', 'always', 'off'])
      .default('auto')
      .describe(
        '`auto` runs the tests of repositories if `effects.pullRequests` is `on` and bubblewrap works. `always` also runs them without `effects.pullRequests`, for proofs; the developer general still pushes nothing. `off` runs nothing: the developer general then plans, but writes no code.',
      ),
    packages: z
      .enum(['on', 'npm', 'off'])
      .default('on')
      .describe(
        '`on` installs a repository’s JavaScript, Python, Go, Rust and Java dependencies before its tests run, in a sandbox that can only reach package registries. `npm` installs only those of `package.json`. `off` installs nothing, so only tests without dependencies can pass.',
      ),
    time: duration('10m').describe('Timeout of one command, and of one installation of packages.'),
    memory: size('2GiB').describe('Memory limit for all processes of one command together.'),
    disk: size('512MiB').describe(
      'Maximum amount of data that a command may write on top of its copy of the repository, and the same amount in /tmp. It is kept in memory.',
    ),
    processes: z.int().positive().default(256).describe('Maximum number of concurrent processes of one command.'),
  })
  .prefault({});

export const sandboxSection = {
  name: 'sandbox',
  about:
    'Sandbox for the tests of repositories that a general changes: no network, and no access to this node. docs/developer-tests.md lists what it prevents.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
