import { join } from 'node:path';
import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { AcceptedTokens } from '../web/http/auth/accepted-tokens.ts';
import { type Authenticate, createBearerAuth } from '../web/http/auth/auth.ts';
import { BrowserTokens } from '../web/http/auth/browser-tokens.ts';
import { deriveCookieName } from '../web/http/auth/cookies.ts';
import { SignInPeers } from '../web/http/auth/sign-in-peers.ts';
import { SignIns } from '../web/http/auth/sign-ins.ts';
import { loadToken } from '../web/http/auth/token.ts';
import { TokenStore } from '../web/http/auth/token-store.ts';
import type { Config } from './config/config.ts';
import type { Secret } from './config/secret.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';
import { SIGN_INS_FILE, TOKENS_FILE } from './node-files.ts';
import { isOrgOrchestrator, listLoggedNodes } from './orgs/org-nodes.ts';

/** How long browser requests wait after startup for this node to learn of revocations that it missed. */
export const CATCH_UP_TIMEOUT_MS = 10_000;

/** HTTP authentication of this node. */
export interface Access {
  /** The token of `http.auth.tokenFile`. */
  readonly token: Secret;
  readonly tokens: AcceptedTokens;
  readonly signIns: SignIns;
  readonly cookie: string;
  readonly authenticate: Authenticate;
  /** Ends the sign-ins of tokens that were revoked or replaced. Never rejects. */
  readonly endOrphans: () => Promise<unknown>;
  /** Started before the servers. */
  readonly steps: readonly LifecycleStep[];
}

export async function composeAccess(config: Config, core: Core): Promise<Access> {
  const { card, identity, mesh, roster, runtime } = core;
  const { dataDir } = config.node;
  const learn = (secret: string) => core.secrets.add(secret);
  const token = await loadToken(config.http.auth.tokenFile);
  learn(token.reveal());
  const isOrchestrator = card.roles.includes('orchestrator');
  // A node trusts itself, so that its dashboard can show what is wrong with its credential.
  const mayIssue = (peer: PeerId) => isOrchestrator && (peer === card.peer || isOrgOrchestrator(core, peer));
  const named = await TokenStore.open(join(dataDir, TOKENS_FILE), { runtime, learn });
  const browsers = new BrowserTokens(join(dataDir, SIGN_INS_FILE), { runtime, learn, identity, mayIssue });
  const peers = new SignInPeers({ self: card.peer, mesh, roster, runtime, browsers, mayIssue });
  const parts = { first: token, named, browsers, peers, runtime };
  const tokens = new AcceptedTokens(parts);
  const signIns = new SignIns(parts);
  const cookie = deriveCookieName(card.org, config.mesh.network);
  const byToken = createBearerAuth({ token, tokens, cookie, openLoopbackReads: config.http.auth.openLoopbackReads });
  const endOrphans = () =>
    tokens.revokeOrphans().catch((error: unknown) => {
      runtime.log.warn(
        { problem: errorMessage(error) },
        'cannot store the revocation of sign-ins; will retry at the next start',
      );
    });
  const access = { token, tokens, signIns, cookie, endOrphans };
  if (!isOrchestrator) return { ...access, authenticate: byToken, steps: [] };

  await browsers.load();
  await endOrphans();
  peers.serve((request) => signIns.redeemHere(request));
  const replication = {
    name: 'sign-ins',
    start: () => peers.start(),
    stop: () => {
      peers.stop();
      return browsers.flush();
    },
  };
  const { authenticate, step } = withCatchUp(byToken, peers.synced, core);
  return { ...access, authenticate, steps: [replication, step] };
}

/** After startup, delays browser requests until another orchestrator of the org, if there is one, has responded. */
function withCatchUp(
  byToken: Authenticate,
  synced: Promise<void>,
  core: Core,
): { readonly authenticate: Authenticate; readonly step: LifecycleStep } {
  const { promise: caughtUp, resolve } = Promise.withResolvers<void>();
  let cancel = () => {};
  const start = async () => {
    const nodes = await listLoggedNodes(core);
    if (!nodes.some(({ card }) => card.roles.includes('orchestrator') && card.peer !== core.card.peer))
      return resolve();
    cancel = core.runtime.after(CATCH_UP_TIMEOUT_MS, resolve);
    void synced.then(resolve);
  };
  const authenticate: Authenticate = async (request) => {
    const caller = await byToken(request);
    const isBrowser = caller === undefined ? request.headers.cookie !== undefined : caller.isBrowser;
    if (!isBrowser) return caller;
    await caughtUp;
    return byToken(request);
  };
  return { authenticate, step: { name: 'catch-up of sign-ins', start, stop: () => cancel() } };
}
