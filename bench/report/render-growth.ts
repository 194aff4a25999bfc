import type { GrowthReport } from '../growth/growth.ts';
import { number, paragraphs, table } from './markdown.ts';

export function growthSection({ rounds, oneLineMs, rows }: GrowthReport): string {
  const lines = rows.map(({ name, via, input, small, large }) => [
    ...[name, via, input],
    ...[large.cpuMs, Number((large.cpuMs / small.cpuMs).toFixed(2)), large.turnMs, large.peakMib].map(number),
  ]);
  return paragraphs(
    `each feature on a large input, and on a tenth of it ([method](../bench/README.md#growth)). Processor time includes git and tests, and the model answers at once. A turn is a stretch in which the process answers nothing; none may exceed a whole review of one line in the small repository, which takes ${number(oneLineMs)} ms. Peaks include mapped files, so they can exceed the nodes' limit of 512 MiB. ${rounds === 1 ? 'One round.' : `Medians of ${rounds} rounds.`}`,
    table(['feature', 'through', 'input', 'processor, ms', '÷ a tenth', 'longest turn, ms', 'peak, MiB'], lines),
  );
}
