import type { GeneralDefinition } from '../../../protocols/definitions/definitions.ts';
import { DEFAULT_CAPACITY, DEFAULT_CONCURRENCY, findGeneralKind } from '../../../protocols/generals.ts';
import { isNodeTool, type Manifest } from '../../../protocols/manifest.ts';
import type { NodeCard, OfferedGeneral } from '../../../protocols/presence.ts';
import { isAmbiguousName } from '../../../protocols/reserved-names.ts';

type OfferSettings = Pick<OfferedGeneral, 'name' | 'specialisations' | 'concurrency' | 'capacity'>;

/** Returns the entry of a general in the card. @param manifest absent unless the org wrote it */
export function buildOffer(
  { name, specialisations, concurrency, capacity }: OfferSettings,
  manifest?: Manifest,
): OfferedGeneral {
  const reviews = findGeneralKind(name) === undefined && ['review', 'check-run'].includes(manifest?.output ?? '');
  // Every node has `recent_changes`, which reads its logs.
  const usesTools = manifest?.tools.some((tool) => isNodeTool(tool) && tool !== 'recent_changes');
  return {
    name,
    specialisations: [...specialisations],
    concurrency,
    capacity,
    ...(isAmbiguousName(name) && { own: true }),
    ...(reviews && { reviews }),
    ...(usesTools && { usesTools }),
  };
}

/** Returns the settings of a Markdown general that has no entry in `generals`. */
export function getDefaultSettings({ name, specialisations }: Manifest): OfferSettings {
  return { name, specialisations, concurrency: DEFAULT_CONCURRENCY, capacity: DEFAULT_CAPACITY };
}

/** Whether the `where` of a Markdown general includes the cluster. */
export function runsInCluster({ clusters }: GeneralDefinition, cluster: string): boolean {
  return clusters?.includes(cluster) ?? true;
}

/**
 * Replaces the offers of one source, such as the applied set or the partners. A node has a single card, which its
 * presence, its log and its general role share, so the card changes in place.
 */
export function replaceOffers(
  { generals }: Pick<NodeCard, 'generals'>,
  previous: readonly OfferedGeneral[],
  next: readonly OfferedGeneral[],
): void {
  generals.splice(0, generals.length, ...generals.filter((each) => !previous.includes(each)), ...next);
}
