import { runSeries, type SeedResult, type SeriesOptions } from '../whole/series.ts';
import { drawPlan } from './plan.ts';
import { runAlerts } from './run.ts';

const WORKER = new URL('./worker.ts', import.meta.url);

/** `npm run sim -- --alerts`. */
export const ALERTS = {
  async runSeries(options: Pick<SeriesOptions, 'wanted' | 'minutes'>) {
    const { results, failed, isWhole } = await runSeries<SeedResult & { violations: string[] }>({
      ...options,
      worker: WORKER,
    });
    for (const { seed, violations } of failed)
      process.stderr.write(`failed: npm run sim -- --alerts --seed ${seed} --story\n  ${violations[0]}\n`);
    return { summary: { seeds: results.length, failed: failed.length }, isGreen: isWhole && failed.length === 0 };
  },

  /** Describes one seed. Returns whether it is clean. */
  async tell({ seed }: { seed: number }): Promise<boolean> {
    const { transcript, violations } = await runAlerts(drawPlan(seed));
    process.stderr.write(transcript.format() + violations.map((line) => `${line}\n`).join(''));
    return violations.length === 0;
  },

  bite: () => Promise.reject(new Error('--alerts has no planted bugs: omit --teeth')),
};
