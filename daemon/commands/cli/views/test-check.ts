import type { TestCheckView } from '#protocols/api/test-check.ts';
import type { Rendering } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { textWidth, wrapHanging } from '../output/wrap.ts';
import { toVisibleCode } from './review-proof.ts';

const LABELS = { works: 'Works', inconclusive: 'Inconclusive', 'not-run': 'Could not be run' } as const;
const NOT_NARROWED_NOTE =
  'The command could not be narrowed to one test file, and a proof repeats it at least six times. To narrow it, pass `$MINDMESH_TEST_FILE` to the test runner in `tests` of `.mindmesh.yaml`.';
const LABEL_WIDTH = 9;
/** Without `-o wide`. */
const OUTPUT_LINES = 20;

export const testCheckRendering: Rendering<TestCheckView> = {
  names: ({ test }) => (test ? [test.path] : []),
  table: ({ result, reason, file, test, runtime, notes }, display) => {
    const { paint, wide } = display;
    const width = textWidth(display, 0);
    const field = (label: string, text: string | undefined) =>
      text ? [`${`${label}:`.padEnd(LABEL_WIDTH)}${sanitize(text)}`] : [];
    const output = test && (wide || result !== 'works') ? test.output.split('\n').slice(wide ? 0 : -OUTPUT_LINES) : [];
    const passed = `${test?.counts?.passed} of ${(test?.counts?.passed ?? 0) + (test?.counts?.failed ?? 0)} passed.`;
    const isWhole = test?.isNarrowed === false;
    const next = {
      works: isWhole && file !== test.path ? ` It is unknown whether the command includes ${test.path}.` : '',
      inconclusive: ' Proofs are tried anyway.',
      'not-run': '',
    }[result];
    const colour = { works: paint.green, inconclusive: paint.yellow, 'not-run': paint.red }[result];
    const lines = [
      ...field('File', file),
      ...field('Test', test?.isNarrowed ? [test.path, test.name].filter(Boolean).join(', ') : undefined),
      ...field('Command', test && `${test.directory && `cd ${test.directory} && `}${test.command}`),
      ...field('Runtime', runtime),
      ...[...notes, ...(isWhole ? [NOT_NARROWED_NOTE] : [])].flatMap((note) =>
        wrapHanging('Note:'.padEnd(LABEL_WIDTH), sanitize(note), width),
      ),
      ...(output.length > 0 ? ['Output:', ...output.map((line) => paint.dim(`  ${toVisibleCode(line)}`))] : []),
      '',
      ...wrapHanging(`${LABELS[result]}: `, sanitize(`${reason || passed}${next}`), width).map(colour),
    ];
    return `${lines.join('\n')}\n`;
  },
};
