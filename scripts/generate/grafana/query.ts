import { type CounterName, type GaugeName, type HistogramName, METRICS } from '../../../roles/ports/metrics.ts';

/**
 * Writes PromQL. Names and labels are those of `roles/ports/metrics.ts` and what Prometheus adds at each scrape; others
 * do not compile.
 */
const SCRAPED = { ...METRICS, up: { kind: 'gauge', labels: [] } } as const;
type Name = keyof typeof SCRAPED;
type Label<N extends Name> = (typeof SCRAPED)[N]['labels'][number] | 'job' | 'instance';

/** An exact value, or a regular expression for the whole value. */
type Matcher = string | RegExp;

interface Selection<N extends Name> {
  readonly where?: { readonly [L in Label<N>]?: Matcher };
  /** Labels to group by. Absent: aggregate into one series. */
  readonly by?: Label<N> | readonly Label<N>[];
  /** Only for counters and histograms. */
  readonly over?: string;
}

interface QueryOptions {
  /** Selects the nodes of every query. */
  readonly nodes?: RegExp;
  /** Default range for rates and increases. */
  readonly over: string;
}

export interface Queries {
  /** The series as they are. */
  gauge<N extends GaugeName | 'up'>(name: N, selection?: Pick<Selection<N>, 'where'>): string;
  sum<N extends GaugeName>(name: N, selection?: Selection<N>): string;
  /** For org-wide values, which every node reports. */
  max<N extends GaugeName>(name: N, selection?: Selection<N>): string;
  /** Per second. */
  rate<N extends CounterName>(name: N, selection?: Selection<N>): string;
  increase<N extends CounterName>(name: N, selection?: Selection<N>): string;
  quantile<N extends HistogramName>(share: number, name: N, selection?: Selection<N>): string;
}

export function queries({ nodes, over: usual }: QueryOptions): Queries {
  const select = (name: string, where: object = {}) => {
    const matchers = Object.entries<Matcher>({ ...(nodes && { instance: nodes }), ...where });
    return matchers.length === 0 ? name : `${name}{${matchers.map(matcherText).join(', ')}}`;
  };
  const range = (name: string, { where, over = usual }: { readonly where?: object; readonly over?: string }) =>
    `${select(name, where)}[${over}]`;
  return {
    gauge: (name, { where } = {}) => select(name, where),
    sum: (name, selection = {}) => `sum${grouping(selection.by)}(${select(name, selection.where)})`,
    max: (name, selection = {}) => `max${grouping(selection.by)}(${select(name, selection.where)})`,
    rate: (name, selection = {}) => `sum${grouping(selection.by)}(rate(${range(name, selection)}))`,
    increase: (name, selection = {}) => `sum${grouping(selection.by)}(increase(${range(name, selection)}))`,
    quantile: (share, name, selection = {}) => {
      const by = ['le', ...[selection.by ?? []].flat()];
      return `histogram_quantile(${share}, sum${grouping(by)}(rate(${range(`${name}_bucket`, selection)})))`;
    },
  };
}

function matcherText([label, value]: readonly [string, Matcher]): string {
  return typeof value === 'string' ? `${label}="${value}"` : `${label}=~"${value.source}"`;
}

function grouping(by: string | readonly string[] = []): string {
  const labels = [by].flat();
  return labels.length === 0 ? '' : ` by (${labels.join(', ')}) `;
}
