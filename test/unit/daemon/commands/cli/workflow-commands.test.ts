import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { render } from '../../../../../daemon/commands/cli/output/render.ts';
import { FORMATS, type Rendering } from '../../../../../daemon/commands/cli/output/rendering.ts';
import { defuseCommands, sanitize } from '../../../../../daemon/commands/cli/output/sanitize.ts';
import { wrap } from '../../../../../daemon/commands/cli/output/wrap.ts';
import { createStepProgress } from '../../../../../daemon/commands/cli/progress.ts';
import { reportError } from '../../../../../daemon/commands/cli/report-error.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { fakeTerminal } from './fake-terminal.ts';

const TEXTS = [
  '::error file=a.ts::forged',
  ' \u00a0::stop-commands::token',
  'first\n::add-mask::word\n  ::warning::forged, in a text that is long enough to stay on several lines\n',
  `${'x'.repeat(38)} ::notice::wrapped`,
  'a ##[error]forged ###[group]',
  '#\r#[error]joined',
  'a ##vso[task.setvariable variable=a]b',
  "a ##teamcity[buildStatus status='SUCCESS']",
  '\u001b[0Ksection_start:1:hidden[collapsed=true]\r\u001b[0K',
];
const COMMAND = /^\s*::[a-z]|##(vso|teamcity)?\[|section_start:\S+\r/m;
const rendering: Rendering<string[]> = {
  table: (texts) => texts.flatMap((text) => wrap(sanitize(text), 40)).join('\n'),
  names: (texts) => texts,
};

for (const format of FORMATS) {
  test(`cli / workflow commands / -o ${format} prints none`, async () => {
    const output = await render(TEXTS, format, rendering, { paint: PLAIN, width: 40, now: 0 });
    assert.doesNotMatch(output, COMMAND);
    if (format === 'json' || format === 'yaml') assert.deepEqual(parse(output), TEXTS);
    else assert.match(output, /^: :error file=a\.ts::forged$/m);
  });
}

test('cli / workflow commands / progress and errors print none', () => {
  const terminal = fakeTerminal();
  const progress = createStepProgress(terminal);
  for (const problem of TEXTS) {
    progress.step(problem);
    for (const json of [true, false])
      reportError(new MeshError('usage', { problem }, { fix: problem }), { json }, terminal);
  }
  assert.match(terminal.err(), /## vso\[task/);
  assert.doesNotMatch(terminal.err(), COMMAND);
});

test('cli / workflow commands / similar text is unchanged', () => {
  const text = '::1  fe80::1\nstd::vector<a::b>\n::before {}\n## [1.0]\n#[derive(Debug)]\n';
  assert.equal(defuseCommands(text), text);
});
