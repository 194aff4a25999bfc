import type { Figure, Measure, VariantLine } from '../api/experiments.ts';
import { formatPercent } from './percent.ts';

export type ComparisonRow = Readonly<Record<'measure' | 'base' | 'other' | 'difference' | 'verdict', string>>;

type Format = (value: number) => string;

/** Formats a variant's figures beside those of the first, for the command line and the dashboard. */
export function formatComparison(
  base: VariantLine,
  other: VariantLine,
  needed: number,
  formatMs: Format,
): ComparisonRow[] {
  const formats: Readonly<Record<Measure, readonly [label: string, format: Format]>> = {
    done: ['tasks done', formatPercent],
    fixed: ['findings fixed', formatPercent],
    disputed: ['findings disputed', formatPercent],
    fixes: ['fixes per PR or issue', (count) => count.toFixed(2)],
    cost: ['cost per PR or issue', (usd) => `$${usd.toFixed(4)}`],
    time: ['time per event', (ms) => formatMs(Math.round(ms))],
  };
  return other.figures.map((figure) => {
    const [measure, format] = formats[figure.measure];
    const ofBase = base.figures.find((each) => each.measure === figure.measure);
    const formatSigned: Format = (value) => `${value < 0 ? '-' : '+'}${format(Math.abs(value))}`;
    const { value, difference } = figure;
    return {
      measure,
      base: ofBase?.value === undefined ? '' : format(ofBase.value),
      other: value === undefined ? '' : format(value),
      difference: difference === undefined ? '' : `${formatSigned(difference.low)} to ${formatSigned(difference.high)}`,
      verdict: formatVerdict(figure, ofBase, needed),
    };
  });
}

function formatVerdict({ verdict, effectiveSubjects }: Figure, base: Figure | undefined, needed: number): string {
  const subjects = Math.min(effectiveSubjects, base?.effectiveSubjects ?? 0);
  if (verdict === 'too-few') return `too few: ${subjects} of ${needed} PRs or issues`;
  return verdict === 'unreliable' ? 'unreliable: see the notes' : (verdict ?? '');
}
