import type { NodeCard } from '#protocols/presence.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import { digestHookName } from '#roles/aggregator/github/sweeper.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import type { Config } from '../config/config.ts';
import type { SweepTarget } from '../config/sections/sweep.ts';

export function servesGitHub({ node, ingest }: Config): boolean {
  return node.roles.includes('aggregator') && ingest.github.secrets.length > 0;
}

export function pollsGitHub({ node, ingest }: Config): boolean {
  return node.roles.includes('aggregator') && ingest.poll.repositories.some((name) => name === withoutHost(name));
}

function isSweptByDefault(config: Config): boolean {
  return servesGitHub(config) && config.ingest.github.sweep.hooks === undefined && config.github.app !== undefined;
}

export function listSweptHooks(config: Config): readonly SweepTarget[] {
  if (isSweptByDefault(config)) return [{ app: true }];
  return config.node.roles.includes('aggregator') ? (config.ingest.github.sweep.hooks ?? []) : [];
}

interface SweepParts {
  readonly platform: Platforms;
  readonly tables: Tables;
  readonly now: number;
}

/**
 * Adds the hooks that the node sweeps to its card. The default sweep keeps the start time from the node's last card.
 */
export function withSweeps(card: NodeCard, config: Config, { platform, tables, now }: SweepParts): NodeCard {
  const sweeps = platform.client?.webhooks.map(({ hook }) => digestHookName(hook)) ?? [];
  if (sweeps.length === 0) return card;
  if (!isSweptByDefault(config)) return { ...card, sweeps };
  return { ...card, sweeps, sweepsSince: getRow(tables, 'cards', card.peer)?.card.sweepsSince ?? Math.round(now) };
}

/** Includes the cards of removed nodes: a new Pod must recover what was missed while it replaced the old one. */
export async function loadSweepStart({ org, sweepsSince: own }: NodeCard, tables: Tables): Promise<number> {
  if (own === undefined) return 0;
  const cards = (await rangeRows(tables, 'cards', {})).map(([, { card }]) => card).filter((card) => card.org === org);
  return cards.reduce((first, { sweepsSince = own }) => Math.min(first, sweepsSince), own);
}
