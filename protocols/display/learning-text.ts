import { plural } from '#lib/plural.ts';
import type { Variant, Weighing } from '../records/experiment-records.ts';
import { formatPercent } from './percent.ts';

interface LearningFacts {
  readonly variants?: readonly Variant[];
  readonly weighings?: readonly Weighing[];
}

/** Returns labelled lines on the variants of a subject, and on the weights by which its generals were chosen. */
export function describeLearning(
  { variants = [], weighings = [] }: LearningFacts,
  [variantLabel, weightsLabel]: readonly [string, string] = ['variant', 'weights'],
): [label: string, text: string][] {
  return [
    ...variants.map((variant): [string, string] => [variantLabel, formatVariant(variant)]),
    ...weighings.flatMap(listWeighingLines).map((line): [string, string] => [weightsLabel, line]),
  ];
}

export function formatVariantSetup({ generals, strategy, model }: Variant): string {
  return [generals.join(', ') || 'no general', strategy, ...(model === undefined ? [] : [`model ${model}`])].join(', ');
}

function formatVariant(variant: Variant): string {
  const overridden = variant.isOverridden ? '; not counted, because an earlier route lists the same general' : '';
  return `${variant.name} of ${variant.route}: ${formatVariantSetup(variant)}${overridden}`;
}

function listWeighingLines(weighing: Weighing): string[] {
  const { route, language, generals } = weighing;
  const lines = generals.map(({ general, pulls, score, weight }) => {
    const helped = score === undefined ? 'findings' : `${formatPercent(score)} of its findings helped`;
    const share = weight === undefined ? '' : ` ${formatPercent(weight)}`;
    return `${general}${share}: ${helped} on ${plural(pulls, 'pull request')}`;
  });
  const head = `${route}${language === undefined ? '' : `, ${language}`}: ${formatChoice(weighing)}`;
  return language === undefined ? [head] : [head, ...lines];
}

function formatChoice({ language, needed, generals, chosen, isKept }: Weighing): string {
  if (isKept) return `kept the previous reviewers, ${chosen.join(', ')}`;
  if (language === undefined) return 'chose by load, because the repository has no findings on code yet';
  if (generals.every(({ weight }) => weight !== undefined)) return `chose ${chosen.join(', ')}`;
  return `chose by load, because there is not enough data yet: each general needs ${needed} pull requests`;
}
