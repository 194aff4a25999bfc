import { DEFAULT_ROUTES } from '../../../roles/orchestrator/routing/default-routes.ts';
import { mergeRoutes, type Route } from '../../../roles/orchestrator/routing/routes.ts';

/** Runs in every cluster that offers it; the other one runs in only one cluster. */
export const EVERYWHERE = 'review-general';
export const ONE_OF_THEM = 'product-general';
/** A service answers for it. It exists only in worlds where work fails. */
export const SERVICE = 'lint-general';
export const SERVICE_KIND = 'issue_updated';

/** One rule for each kind of slot, and the default one for new commits. */
export const ROUTES: readonly Route[] = [
  ...DEFAULT_ROUTES.filter(({ name }) => name === 'new-commits').map((rule) => ({
    ...rule,
    origin: 'default' as const,
  })),
  ...mergeRoutes(
    [
      {
        name: 'everywhere',
        match: { kind: ['pr_created', 'review_started'] },
        generals: [EVERYWHERE],
        strategy: 'broadcast',
        priority: 'high',
      },
      { name: 'in turn', match: { kind: 'issue_opened' }, generals: [ONE_OF_THEM], strategy: 'round_robin' },
      { name: 'by load', match: { kind: 'issue_commented' }, generals: [ONE_OF_THEM], strategy: 'load_balanced' },
      { name: 'service', match: { kind: SERVICE_KIND }, generals: [SERVICE], strategy: 'load_balanced' },
      {
        name: 'both',
        match: { kind: 'needs_attention' },
        generals: [ONE_OF_THEM, EVERYWHERE],
        strategy: 'load_balanced',
        priority: 'critical',
      },
    ],
    { defaults: false },
  ),
];

export const KINDS = ['pr_created', 'issue_opened', 'issue_commented', 'needs_attention', SERVICE_KIND] as const;

/** Weighted by frequency: most events are work for one general, some for several or all of them. */
export const DRAWN_KINDS = [
  'pr_created',
  'issue_opened',
  'issue_opened',
  'issue_commented',
  'issue_commented',
  'issue_commented',
  'needs_attention',
] as const satisfies readonly (typeof KINDS)[number][];
