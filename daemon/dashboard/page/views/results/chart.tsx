import { sumBy } from '../../../../../lib/sum.ts';
import type { Figures, Overview } from '../../../../../protocols/api/results.ts';
import { DAY_MS } from '../../../../../protocols/time.ts';

export interface Series {
  readonly name: string;
  /** Class that gives the colour. */
  readonly tone: string;
  read(figures: Figures): number | undefined;
}

interface ChartProps {
  readonly title: string;
  readonly href: string;
  readonly value: string;
  readonly note?: string;
  readonly days: Overview['days'];
  /** Stacked, the first at the bottom. */
  readonly series: readonly Series[];
  readonly format?: (value: number) => string;
  /** A budget for each day. */
  readonly limit?: number;
  /** Days before this time have no data, which is different from zero. */
  readonly keptSince?: number;
}

const DAY_FORMAT = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric', timeZone: 'UTC' });

/** A figure with its bars, one for each day. */
export function Chart({ title, href, value, note, days, series, format = String, limit, keptSince = 0 }: ChartProps) {
  const bars = days.map((figures) => {
    const start = Date.parse(figures.day);
    const parts = series
      .map((each) => ({ ...each, amount: each.read(figures) ?? 0 }))
      .filter(({ amount }) => amount > 0);
    const isKnown = start + DAY_MS > keptSince;
    const text =
      parts.map(({ amount, name }) => `${format(amount)} ${name}`).join(', ') || (isKnown ? 'none' : 'no data');
    return {
      date: DAY_FORMAT.format(start),
      parts,
      isKnown,
      text,
      sum: sumBy(parts, ({ amount }) => amount),
    };
  });
  const max = Math.max(limit ?? 0, ...bars.map(({ sum }) => sum));
  const toHeight = (amount: number) => `${(100 * amount) / (max || 1)}%`;
  const used = series.filter(({ read }) => days.some((figures) => read(figures)));
  return (
    <section class="card chart">
      <h2>
        <a href={href}>{title}</a>
      </h2>
      <p>
        <strong>{value}</strong> <span class="quiet">{note}</span>
      </p>
      <div class="axis">
        <span>{max > 0 && format(max)}</span>
        <span class="legend">
          {series.length > 1 &&
            used.map(({ name, tone }) => (
              <span key={name} class={tone}>
                {name}
              </span>
            ))}
          {limit !== undefined && <span class="budget">daily budget</span>}
        </span>
      </div>
      <div class="bars" role="img" aria-label={bars.map(({ date, text }) => `${date}: ${text}`).join('; ')}>
        {bars.map(({ date, parts, isKnown, text }, index) => (
          <div key={index} class={isKnown ? undefined : 'unknown'} title={`${date}: ${text}`}>
            {parts.map(({ name, tone, amount }) => (
              <span key={name} class={tone} style={{ height: toHeight(amount) }} />
            ))}
          </div>
        ))}
        {limit !== undefined && <hr style={{ bottom: toHeight(limit) }} />}
      </div>
      <div class="axis">
        <span>{bars[0]?.date}</span>
        <span>{bars.at(-1)?.date}</span>
      </div>
    </section>
  );
}
