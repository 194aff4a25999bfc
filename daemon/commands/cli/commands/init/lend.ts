import type { Settings } from '../../../../node/config/config.ts';
import type { InitContext } from './context.ts';
import { isInUse } from './effects.ts';

/**
 * Sets up a node without a source of events, which therefore opens no port for webhooks.
 * @param before the settings before this run
 */
export async function setUpLender({ args, files, checklist }: InitContext, before: Settings): Promise<void> {
  if (isInUse(before)) return;
  const roles = before.node.roles.filter((role) => role !== 'aggregator');
  if (args.role === undefined) await files.save({ 'node.roles': roles });
  checklist.tick('The node works only for partners, and needs no repository');
}

/** Lets a node that has only lent so far receive the events of its first forge or alerts. */
export async function restoreAggregator({ args, files }: InitContext, before: Settings): Promise<void> {
  if (args.role === undefined) await files.save({ 'node.roles': ['aggregator', ...before.node.roles] });
}
