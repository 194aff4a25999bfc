import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { computeKeyId } from '../../../../protocols/orgs/credential.ts';
import { ENROLMENT_PATH } from '../../../../protocols/orgs/enrolment.ts';
import type { Settings } from '../../../config/config.ts';
import { parseDuration } from '../../../config/units.ts';
import { createInvite, formatInvite } from '../../../credentials/invites.ts';
import { loadValidIssuer } from '../../../credentials/org-folder.ts';
import { getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { loadOrgContext, parseRights } from './location.ts';
import { inviteRendering } from './org-view.ts';

/** Writes an invite where the running issuer finds it. */
export const run: CommandHandler = async (args, terminal) => {
  const rights = parseRights(args);
  const ttl = getString(args, 'ttl') ?? '1h';
  const ms = parseDuration(ttl);
  if (ms === undefined) throw usageError(`--ttl takes a duration like 30m or 1h, not ${ttl}`);
  const { dir, issuerFile, settings, now } = await loadOrgContext(args, terminal);
  const url = getString(args, 'url') ?? resolveIssuerUrl(settings);
  if (!/^https?:\/\/[^#]+$/.test(url) || !URL.canParse(url)) {
    throw usageError(`${url} is not a valid issuer URL: expected a URL like http://10.0.0.5:8090${ENROLMENT_PATH}`);
  }
  const { org, keys } = await loadValidIssuer(dir, issuerFile, now);
  const token = await createInvite(dir, rights, now + ms / 1_000);
  const invite = formatInvite({ url, token, root: computeKeyId(keys[0] ?? '') });
  await print({ org, invite, ...rights, endsAt: terminal.now() + ms }, inviteRendering, args, terminal);
  return EXIT.ok;
};

/** Returns the URL at which other machines reach this issuer. */
function resolveIssuerUrl({ node, http, overlay }: Settings): string {
  const { port } = http.orchestrator;
  if (port === 0 || !node.roles.includes('orchestrator')) {
    throw usageError(
      'cannot determine the issuer URL, because this node is not an orchestrator with a fixed port: pass --url',
    );
  }
  const isWildcard = http.host === '0.0.0.0' || http.host === '::';
  const host = isWildcard ? (findOwnAddress(overlay) ?? '127.0.0.1') : http.host;
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}${ENROLMENT_PATH}`;
}

/** Nodes that meet on a tailnet may share no other network, so its address is preferred. */
function findOwnAddress({ tailscaled, headscale }: Settings['overlay']): string | undefined {
  const all = Object.entries(networkInterfaces());
  const usesTailnet = tailscaled !== undefined || headscale !== undefined;
  const preferred = usesTailnet ? all.filter(([name, addresses = []]) => isTailnetInterface(name, addresses)) : [];
  return [...preferred, ...all]
    .flatMap(([, addresses = []]) => addresses)
    .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
}

/** The IPv4 range is not conclusive: providers and Pod networks use it too. The name covers machines without IPv6. */
function isTailnetInterface(name: string, addresses: readonly NetworkInterfaceInfo[]): boolean {
  return name.startsWith('tailscale') || addresses.some(({ address }) => address.startsWith('fd7a:115c:a1e0:'));
}
