import { sumBy } from '../../lib/sum.ts';
import type { FortnightReport } from '../fortnight/fortnight.ts';
import type { Tally } from '../fortnight/replay.ts';
import { BYTES_PER_TOKEN } from '../reviews/prompt-cache.ts';
import { number, paragraphs, type Section, table } from './markdown.ts';

const HEAD = ['install', 'model calls', 'input tokens', 'cost of input, US cents', 'posts', 'edits', 'flaws posted'];

export function fortnightSection({ seed, acts, plain, once, release }: FortnightReport): Section {
  const total = sumBy(Object.values(acts), (count) => count);
  const manual = paragraphs(
    `${total} generated acts, ${acts.push} of them pushes, go through the node that a plain \`mindmesh init\` sets up ([method](../bench/README.md#the-generated-fortnight), seed ${seed}). A scripted model reports the planted flaws and calls no tool, so a real one costs more. A token is ${BYTES_PER_TOKEN} bytes, at the prices of the default models without a cache. A post is a comment or a review; an edit notifies nobody.`,
    table(HEAD, [toRow('default', plain), toRow('with `reviews.once`', once)]),
  );
  if (release === undefined) return { manual };
  const ratio = ({ inputCostUsd }: Tally) => number(inputCostUsd / release.inputCostUsd);
  const details = paragraphs(
    `the default install costs ${ratio(plain)} × as much as that of \`${release.name}\`, and ${ratio(once)} × with \`reviews.once\`.`,
    table(HEAD, [toRow(`default of \`${release.name}\``, release)]),
  );
  return { manual, details };
}

function toRow(install: string, { calls, inputTokens, inputCostUsd, posts, edits, flaws }: Tally): readonly string[] {
  const planted = Object.values(flaws);
  const figures = [calls, inputTokens, inputCostUsd * 100, posts, edits].map(number);
  return [install, ...figures, `${planted.filter(Boolean).length} of ${planted.length}`];
}
