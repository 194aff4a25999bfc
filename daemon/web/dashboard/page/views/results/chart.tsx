import { sumBy } from '#lib/sum.ts';
import type { Figures, Overview } from '#protocols/api/results.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';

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
  readonly periods: readonly Period[];
  /** Stacked, the first at the bottom. */
  readonly series: readonly Series[];
  readonly format?: (value: number) => string;
  /** A budget for each day. */
  readonly limit?: number;
}

interface Period {
  readonly label: string;
  readonly figures: Figures;
  /** False if its events have expired, which is different from zero. */
  readonly isKnown: boolean;
}

const DAY_FORMAT = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric', timeZone: 'UTC' });
const HOUR_FORMAT = new Intl.DateTimeFormat('en', {
  weekday: 'short',
  hour: '2-digit',
  minute: '2-digit',
  hourCycle: 'h23',
});

/** Returns the UTC days of an overview, or its hours in local time. */
export function listPeriods({ days, hours, keptSince = 0 }: Overview): Period[] {
  if (hours !== undefined)
    return hours.map((figures) => ({
      label: HOUR_FORMAT.format(figures.at),
      figures,
      isKnown: figures.at + HOUR_MS > keptSince,
    }));
  return days.map((figures) => {
    const start = Date.parse(figures.day);
    return { label: DAY_FORMAT.format(start), figures, isKnown: start + DAY_MS > keptSince };
  });
}

/** A figure with its bars, one for each period. */
export function Chart({ title, href, value, note, periods, series, format = String, limit }: ChartProps) {
  const bars = periods.map(({ label, figures, isKnown }) => {
    const parts = series
      .map((each) => ({ ...each, amount: each.read(figures) ?? 0 }))
      .filter(({ amount }) => amount > 0);
    const text =
      parts.map(({ amount, name }) => `${format(amount)} ${name}`).join(', ') || (isKnown ? 'none' : 'no data');
    return { label, parts, isKnown, text, sum: sumBy(parts, ({ amount }) => amount) };
  });
  const max = Math.max(limit ?? 0, ...bars.map(({ sum }) => sum));
  const toHeight = (amount: number) => `${(100 * amount) / (max || 1)}%`;
  const used = series.filter(({ read }) => periods.some(({ figures }) => read(figures)));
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
      <div class="bars" role="img" aria-label={bars.map(({ label, text }) => `${label}: ${text}`).join('; ')}>
        {bars.map(({ label, parts, isKnown, text }, index) => (
          <div key={index} class={isKnown ? undefined : 'unknown'} title={`${label}: ${text}`}>
            {parts.map(({ name, tone, amount }) => (
              <span key={name} class={tone} style={{ height: toHeight(amount) }} />
            ))}
          </div>
        ))}
        {limit !== undefined && <hr style={{ bottom: toHeight(limit) }} />}
      </div>
      <div class="axis">
        <span>{bars[0]?.label}</span>
        <span>{bars.at(-1)?.label}</span>
      </div>
    </section>
  );
}
