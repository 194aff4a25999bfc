import { join } from 'node:path';
import * as z from 'zod';
import type { RoleName } from '../../protocols/names.ts';
import { runProgram } from '../shared/run-program.ts';
import { type Keys, readText } from './keys.ts';
import type { Options } from './options.ts';

const PATCH_DIR = join(import.meta.dirname, '../../deploy/talos/machine');
const KEY_LIFETIME_MS = 86_400_000;

/** Writes the missing files that a Pod with this role and Talos machines need to join the tailnet. */
export async function prepareTailnet(options: Options, keys: Keys, role: RoleName): Promise<void> {
  const { org, tailnetKeyFile, headscale, headscaleKeyFile } = options;
  const loginServer = `--login-server=${headscale}`;
  if (headscale && keys.use('tailnet-options') !== loginServer) await keys.write('tailnet-options', () => loginServer);
  const api = headscale && headscaleKeyFile && { url: headscale, key: readText(headscaleKeyFile).trim() };
  if (keys.has('tailnet-key')) console.log('  found keys/tailnet-key');
  else if (tailnetKeyFile) await keys.write('tailnet-key', () => readText(tailnetKeyFile));
  else if (api) await keys.write('tailnet-key', () => createAuthKey(api, false, [`mindmesh-${role}`, `org-${org}`]));
  else console.log('  skipped: pass --tailnet-key or --headscale-api-key to join a tailnet');
  if (!api) return;
  if (!keys.has('talos-tailscale.yaml')) {
    let authKey: string | undefined;
    for (const patch of ['tailscale-1.14.yaml', 'tailscale.yaml']) {
      await keys.write(`talos-${patch}`, () => {
        authKey ??= createAuthKey(api, true, ['cluster']);
        return readText(join(PATCH_DIR, patch))
          .replace(/=KEY$/m, `=${authKey}`)
          .replace(/--login-server=.*/, loginServer);
      });
    }
  } else if (!keys.use('talos-tailscale.yaml')?.includes('validSubnets')) {
    console.log(
      '  warning: keys/talos-tailscale.yaml is outdated, and can make kubelet use its tailnet address. Delete it, and run this script again',
    );
  }
  console.log(
    '  Apply keys/talos-tailscale.yaml to add Talos machines to the tailnet. Control planes need another patch first:',
  );
  console.log('  deploy/headscale/README.md#talos-machines');
  if (keys.has('talos-tailscale-1.14.yaml'))
    console.log(
      '  For a configuration that Talos 1.14 or later generated, apply keys/talos-tailscale-1.14.yaml instead.',
    );
}

/** Uses curl, which respects this machine's proxy and certificate authorities. */
function createAuthKey(api: { url: string; key: string }, reusable: boolean, tags: readonly string[]): string {
  const expiration = new Date(Date.now() + KEY_LIFETIME_MS).toISOString();
  const body = JSON.stringify({ expiration, reusable, aclTags: tags.map((tag) => `tag:${tag}`) });
  const input = `Authorization: Bearer ${api.key}\nContent-Type: application/json\n`;
  const flags = ['--fail', '--silent', '--show-error', '--max-time', '60', '--header', '@-', '--data', body];
  try {
    const response = runProgram('curl', [...flags, `${api.url}/api/v1/preauthkey`], { input });
    return z.object({ preAuthKey: z.object({ key: z.string() }) }).parse(JSON.parse(response)).preAuthKey.key;
  } catch (error) {
    throw new Error(`cannot create an auth key on ${api.url}: check the URL and the API key`, { cause: error });
  }
}
