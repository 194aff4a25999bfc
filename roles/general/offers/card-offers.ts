import { DEFAULT_CAPACITY, DEFAULT_CONCURRENCY, findGeneralKind } from '#protocols/generals.ts';
import { isNodeTool, type Manifest } from '#protocols/manifest.ts';
import { findOfferedEndpoint, type NodeCard, type OfferedGeneral } from '#protocols/presence.ts';
import { isAmbiguousName } from '#protocols/reserved-names.ts';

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
    ...(manifest?.endpoint && { endpoint: manifest.endpoint }),
  };
}

/** Returns the settings of a Markdown general that has no entry in `generals`. */
export function getDefaultSettings(manifest: Manifest, node: Pick<NodeCard, 'endpoints'>): OfferSettings {
  const { name, specialisations } = manifest;
  const concurrency = findOfferedEndpoint(node, manifest)?.concurrency ?? DEFAULT_CONCURRENCY;
  return { name, specialisations, concurrency, capacity: Math.max(DEFAULT_CAPACITY, 2 * concurrency) };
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
