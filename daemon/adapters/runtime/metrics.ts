import { Counter, Gauge, Histogram, type OpenMetricsContentType, Registry } from '@prometheus-io/client';
import {
  type CounterName,
  type GaugeName,
  type HistogramName,
  METRICS,
  type MetricEntry,
  type MetricLabels,
} from '#roles/ports/metrics.ts';
import { clock } from './clock.ts';
import { EventLoopLag } from './event-loop-lag.ts';

/** One value of a gauge with labels. */
interface Sample<N extends GaugeName> {
  readonly labels: MetricLabels<N>;
  readonly value: number;
}

/** Reads a gauge. Called only when metrics are scraped. */
export type ReadGauge<N extends GaugeName> = () => Reading<N> | Promise<Reading<N>>;
type Reading<N extends GaugeName> = number | readonly Sample<N>[];

/** In seconds: a synced write takes 1 ms on a good disk, a model may take a minute. */
const DURATION_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

/** The metrics of this process, as listed in `roles/ports/metrics.ts`. */
export class Metrics {
  readonly contentType = Registry.OPENMETRICS_CONTENT_TYPE;
  readonly #registry = new Registry<OpenMetricsContentType>();
  readonly #counters = new Map<string, Counter<string>>();
  readonly #histograms = new Map<string, Histogram<string>>();

  #cpuSeconds = 0;

  constructor() {
    this.#registry.setContentType(this.contentType);
    for (const [name, entry] of Object.entries<MetricEntry>(METRICS)) this.#register(name, entry);
    this.#registerProcessGauges();
  }

  count<N extends CounterName>(name: N, labels?: MetricLabels<N>, by = 1): void {
    const counter = this.#counters.get(name);
    if (labels === undefined) counter?.inc(by);
    else counter?.inc(labels, by);
  }

  observe<N extends HistogramName>(name: N, value: number, labels?: MetricLabels<N>): void {
    const histogram = this.#histograms.get(name);
    if (labels === undefined) histogram?.observe(value);
    else histogram?.observe(labels, value);
  }

  /** Registers the reader of a gauge. A gauge without a reader is not exposed. */
  gauge<N extends GaugeName>(name: N, read: ReadGauge<N>): void {
    const { help, labels } = METRICS[name];
    new Gauge({
      name,
      help,
      labelNames: [...labels],
      registers: [this.#registry],
      async collect() {
        const reading = await read();
        this.reset();
        if (typeof reading === 'number') this.set(reading);
        else for (const sample of reading) this.set(sample.labels, sample.value);
      },
    });
  }

  /** Returns the metrics as OpenMetrics 1.0 text. */
  text(): Promise<string> {
    const { user, system } = process.cpuUsage();
    const seconds = (user + system) / 1e6;
    this.count('process_cpu_seconds_total', {}, seconds - this.#cpuSeconds);
    this.#cpuSeconds = seconds;
    return this.#registry.metrics();
  }

  #register(name: string, { kind, help, labels, buckets }: MetricEntry): void {
    const options = { name, help, labelNames: [...labels], registers: [this.#registry] };
    if (kind === 'counter') this.#counters.set(name, new Counter(options));
    if (kind === 'histogram') {
      this.#histograms.set(name, new Histogram({ ...options, buckets: [...(buckets ?? DURATION_BUCKETS)] }));
    }
  }

  #registerProcessGauges(): void {
    const lag = new EventLoopLag(clock);
    this.gauge('nodejs_eventloop_lag_seconds', () => {
      const { median, p99 } = lag.take();
      return [
        { labels: { quantile: '0.5' }, value: median },
        { labels: { quantile: '0.99' }, value: p99 },
      ];
    });
    this.gauge('process_resident_memory_bytes', () => process.memoryUsage.rss());
    this.gauge('process_start_time_seconds', () => Math.round(Date.now() / 1e3 - process.uptime()));
  }
}
