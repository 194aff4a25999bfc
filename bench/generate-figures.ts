// Generates the results in docs/performance.md and bench/README.md, and the figures in README.md, from bench/results.json.
import { writePages } from './report/keep-report.ts';

await writePages();
