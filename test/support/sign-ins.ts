import { join } from 'node:path';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { AcceptedTokens } from '../../daemon/web/http/auth/accepted-tokens.ts';
import { BrowserTokens } from '../../daemon/web/http/auth/browser-tokens.ts';
import { SignIns } from '../../daemon/web/http/auth/sign-ins.ts';
import { TokenStore } from '../../daemon/web/http/auth/token-store.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { TOKEN } from './http-servers.ts';

/** Opens the tokens of an orchestrator that has no peers. */
export async function openSignIns(dir: string, runtime: Runtime, first = new Secret(TOKEN, 'test')) {
  const { identity } = await loadIdentity(join(dir, 'key'));
  const common = { runtime, learn: () => undefined };
  const named = await TokenStore.open(join(dir, 'tokens.json'), common);
  const browsers = new BrowserTokens(join(dir, 'sign-ins.json'), { ...common, identity, mayIssue: () => true });
  await browsers.load();
  const parts = { first, named, browsers, runtime, peers: { redeem: async () => undefined, sync: async () => [] } };
  return { browsers, tokens: new AcceptedTokens(parts), signIns: new SignIns(parts) };
}
