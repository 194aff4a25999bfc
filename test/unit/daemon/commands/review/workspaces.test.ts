import assert from 'node:assert/strict';
import childProcess, { type SpawnOptions } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { ARGS_FD } from '../../../../../daemon/adapters/sandbox/shared/bubblewrap-args.ts';
import { openCheckoutTarget } from '../../../../../daemon/commands/review/checkout/checkout-target.ts';
import { prepareWorkspaces } from '../../../../../daemon/commands/review/proof/workspaces.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { liteRuntime } from '../../../../fakes/runtime-lite.ts';
import { Checkout } from '../../../../support/checkout.ts';
import { configOf } from '../../node/config/loading.ts';

test('review command / the sandbox hides a checkout below /usr', async (t) => {
  using repository = new Checkout();
  repository.commit({ 'a.txt': 'a\n' });
  const parts = {
    config: (await configOf({})).config,
    env: { PATH: process.env.PATH },
    dir: join(repository.root, 'scratch'),
    runtime: liteRuntime(),
    redact: maskSecrets,
    learnSecret: String,
    signal: t.signal,
  };
  const target = await openCheckoutTarget({ cwd: repository.dir, generals: [], post: false }, parts);
  assert.ok(target.source.checkout);
  const source = { checkout: { ...target.source.checkout, root: '/usr/src/app' } };

  // This suite runs without bubblewrap, so a shell records the arguments in its place.
  const file = join(repository.root, 'arguments');
  const { spawn } = childProcess;
  const recorder = t.mock.method(childProcess, 'spawn', (program: string, args: string[], options: SpawnOptions) =>
    program === 'choom'
      ? spawn('/bin/sh', ['-c', `cat <&${ARGS_FD} > "$0"`, file], options)
      : spawn(program, args, options),
  );
  syncBuiltinESMExports();
  t.after(() => {
    recorder.mock.restore();
    syncBuiltinESMExports();
  });

  await assert.rejects(prepareWorkspaces({ ...target, source }, parts), { code: 'sandbox-missing' });
  const args = readFileSync(file, 'utf8').replaceAll('\0', ' ');
  assert.match(args, /--ro-bind \/usr \/usr .* --tmpfs \/usr\/src\/app --remount-ro \/usr\/src\/app /);
});
