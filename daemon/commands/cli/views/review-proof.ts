import type { FindingProof } from '#protocols/api/review.ts';
import { labelProof, showsBehaviour } from '#protocols/display/proof-text.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { wrapHanging } from '../output/wrap.ts';

const PASSED_WITH = {
  suggestion: 'with the fix above, which is therefore tested',
  fix: 'with the tested fix below',
  base: 'without the change; no fix was tested',
} as const;

/** A test that does not show the behaviour is printed only with `-o wide`. */
export function formatProof(proof: FindingProof, { paint, wide }: Display, width: number): string[] {
  const { result, reason, test, passedWith } = proof;
  const label = labelProof(proof).replace(/^./, (first) => first.toUpperCase());
  const evidence = passedWith && `The test fails, and passes ${PASSED_WITH[passedWith.kind]}.`;
  const text = sanitize([evidence, reason].filter(Boolean).join(' '));
  const lines = wrapHanging(`${label}: `, text, width);
  const summary = result === 'reproduced' ? lines.map((line) => paint.bold(line)) : lines;
  if (test === undefined || !(showsBehaviour(proof) || wide)) return summary;
  const block = (name: string, code: string) => [
    paint.dim(`${sanitize(name)}:`),
    ...code
      .trimEnd()
      .split('\n')
      .map((line) => `  ${toVisibleCode(line)}`),
  ];
  return [
    ...summary,
    ...block('Test', withoutHeader(test.patch)),
    ...block(['', '.'].includes(test.directory) ? 'Command' : `Command, in ${test.directory}`, test.command),
    ...block('Output', test.output),
    ...(passedWith?.kind === 'fix' ? block('Tested fix', withoutHeader(passedWith.patch)) : []),
  ];
}

export function toVisibleCode(line: string): string {
  return sanitize(line.replaceAll('\t', '    '));
}

/** Drops the lines that only git needs. */
function withoutHeader(patch: string): string {
  return patch.replaceAll(/^(?:diff --git|index|new file mode) .*\n/gm, '');
}
