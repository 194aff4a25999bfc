import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ExpiringKey } from '#operator/health/concerns/concern.ts';
import { KEY_EXPIRY_WARNING_MS, replaceKeyFix } from '#operator/health/concerns/keys.ts';
import type { TokenLine } from '#protocols/api/token.ts';
import type { HealthParts } from './parts.ts';

/** Returns this node's GitHub token, certificate and named tokens that have an expiry date. */
export function listExpiringKeys({ loaded, core, tokens }: HealthParts): ExpiringKey[] {
  const now = core.runtime.wall();
  const { token } = loaded.config.github;
  const { expiresAt } = token?.state ?? {};
  const githubKeys =
    token === undefined || expiresAt === undefined
      ? []
      : [{ about: 'github', name: 'the GitHub token', expiresAt, fix: replaceKeyFix(token.origin) }];
  const certificates = core.card.roles.includes('orchestrator')
    ? readCertificateExpiry(loaded.config.http.dashboard.certFile, now)
    : [];
  return [...githubKeys, ...certificates, ...listExpiringTokens(tokens.list(), now)].map((key) => ({
    ...key,
    leftMs: key.expiresAt - now,
  }));
}

export function readCertificateExpiry(file: string | undefined, now: number): Omit<ExpiringKey, 'leftMs'>[] {
  if (file === undefined) return [];
  try {
    const { validFromDate, validToDate } = new X509Certificate(readFileSync(file));
    const expiresAt = validToDate.getTime();
    // A short-lived one is renewed automatically, when a third of its lifetime is left.
    const isShortLived = expiresAt - validFromDate.getTime() <= 3 * KEY_EXPIRY_WARNING_MS;
    const fix = `Write a new certificate into ${file}. No restart is needed.`;
    return isShortLived && expiresAt > now
      ? []
      : [{ about: 'dashboard', name: 'the certificate of the dashboard', expiresAt, fix }];
  } catch {
    // The dashboard's port reports a file that it cannot use.
    return [];
  }
}

export function listExpiringTokens(tokens: readonly TokenLine[], now: number): Omit<ExpiringKey, 'leftMs'>[] {
  return tokens.flatMap(({ name, role, createdAt, expiresAt = 0 }) => {
    // A short-lived token is meant to expire.
    if (expiresAt <= now || expiresAt - createdAt <= 2 * KEY_EXPIRY_WARNING_MS) return [];
    const fix = `Create a new token with \`mindmesh token create NAME --role ${role}\`, give it to its user, then run \`mindmesh token revoke ${name}\`.`;
    return [{ about: 'token', name: `the token ${name}`, expiresAt, fix }];
  });
}

/** Adds the keys of the org, which have their own concerns. */
export function readExpiryGauge(parts: HealthParts): { labels: { kind: string; key: string }; value: number }[] {
  const { endsAt, issuerEndsAt } = parts.core.membership.facts() ?? {};
  const keys = [
    { about: 'credential', name: 'the credential', expiresAt: endsAt },
    { about: 'issuer', name: 'the issuing key', expiresAt: issuerEndsAt },
    ...listExpiringKeys(parts),
  ];
  return keys.flatMap(({ about: kind, name: key, expiresAt }) =>
    expiresAt === undefined ? [] : [{ labels: { kind, key }, value: Math.floor(expiresAt / 1_000) }],
  );
}
