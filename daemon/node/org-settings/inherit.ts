import { isDeepStrictEqual } from 'node:util';
import type { InheritedSetting } from '#protocols/api/operator.ts';
import type { AnnouncedValues, Announcement } from '../config/announced.ts';
import type { Settings } from '../config/config.ts';

/** The settings that a node follows: its own, combined with what the other orchestrators announce. */
export interface SettingsInForce extends Pick<Settings, 'routes' | 'routing' | 'approvals'> {
  /** The budgets of other nodes. Each holds in addition to the node's own. */
  readonly budgets: readonly Pick<Announcement, 'node' | 'budgets'>[];
  /** The values that come from other nodes, except those that this node has set too. */
  readonly inherited: readonly InheritedSetting[];
}

type OwnSettings = Pick<Settings, 'node' | 'routes' | 'routing' | 'approvals'>;

/**
 * Combines a node's settings with the announcements (T16).
 * @param ownValues the values that somebody has set on this node
 * @param announcements of other nodes; of different routes or routing, the last one counts
 */
export function inheritSettings(
  own: OwnSettings,
  ownValues: AnnouncedValues,
  announcements: readonly Announcement[],
): SettingsInForce {
  const inherited: InheritedSetting[] = [];
  const isOrchestrator = own.node.roles.includes('orchestrator');
  const inherit = (key: string): Announcement | undefined => {
    const last =
      isOrchestrator && !(key in ownValues) ? announcements.findLast(({ values }) => key in values) : undefined;
    if (last !== undefined) inherited.push({ key, value: last.values[key], from: last.node });
    return last;
  };
  const choose = <K extends keyof Settings['routing']>(key: K) => (inherit(`routing.${key}`) ?? own).routing[key];
  const inForce = {
    routes: ((own.routes.length === 0 && inherit('routes')) || own).routes,
    routing: {
      defaults: choose('defaults'),
      unrouted: choose('unrouted'),
      reviewers: choose('reviewers'),
      nearFirst: choose('nearFirst'),
      // A task must not outlast the records of its event.
      deadline: Math.min(choose('deadline'), own.node.retention),
      waitingDeadline: Math.min(choose('waitingDeadline'), own.node.retention),
    },
    approvals: tightenApprovals(own.approvals, announcements),
    budgets: announcements,
  };
  return { ...inForce, inherited: [...inherited, ...listRestrictions(ownValues, announcements)] };
}

/** Sorts nothing, so that a node that follows one announcement has the same digest as its announcer. */
function tightenApprovals(own: Settings['approvals'], announcements: readonly Announcement[]): Settings['approvals'] {
  const listAnnounced = <K extends 'wanted' | 'never' | 'by'>(key: K) =>
    announcements.filter(({ values }) => `approvals.${key}` in values).map(({ approvals }) => approvals[key]);
  return {
    ...own,
    wanted: [...new Set([...listAnnounced('wanted').flat(), ...own.wanted])],
    never: [...new Set([...listAnnounced('never').flat(), ...own.never])],
    by: [...listAnnounced('by'), own.by].reduce((all, roles) => all.filter((role) => roles.includes(role))),
  };
}

/** Returns the announced budgets and approvals, all of which hold together. */
function listRestrictions(ownValues: AnnouncedValues, announcements: readonly Announcement[]): InheritedSetting[] {
  return announcements.flatMap(({ node, values }) =>
    Object.entries(values)
      .filter(([key, value]) => /^(?:model|approvals)\./.test(key) && !isDeepStrictEqual(value, ownValues[key]))
      .map(([key, value]) => ({ key, value, from: node })),
  );
}
