import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainSetupFailure } from '../../../../../../daemon/adapters/sandbox/shared/setup-failure.ts';

const APPARMOR = 'kernel.apparmor_restrict_unprivileged_userns';
const NO_PERMISSION = 'bwrap: No permissions to create new namespace, likely because the kernel does not allow it.';

const CASES: readonly (readonly [string, Readonly<Record<string, string>>, RegExp])[] = [
  ['bwrap: setting up uid map: Permission denied', { [APPARMOR]: '1' }, /AppArmor forbids .*_userns=0`/],
  ['bwrap: loopback: Failed RTM_NEWADDR: Operation not permitted', { [APPARMOR]: '1' }, /AppArmor forbids/],
  [NO_PERMISSION, { [APPARMOR]: '0', 'kernel.unprivileged_userns_clone': '0' }, /kernel forbids .*_clone=1`/],
  ['bwrap: Creating new namespace failed: (ENOSPC)', { 'user.max_user_namespaces': '0' }, /_namespaces=15000`/],
  [NO_PERMISSION, {}, /not permitted .*seccomp/],
];

test('sandbox / forbidden user namespaces are reported with their setting, not as a missing program', async () => {
  for (const [output, settings, expected] of CASES) {
    const { message, fix } = await explainSetupFailure(output, async (name) => settings[name]);
    assert.match(`${message} ${fix}`, expected);
    assert.doesNotMatch(fix, /install/i);
  }
  const missing = await explainSetupFailure('setpriv: failed to execute bwrap: No such file', async () => '1');
  assert.match(missing.fix, /^Install bubblewrap/);
});
