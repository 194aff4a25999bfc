// Values files that `init` has edited, as Helm itself reads them.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { HELM_READER } from '../../../daemon/commands/cli/commands/init/cluster/helm-yaml.ts';
import { editYaml } from '../../../daemon/commands/cli/commands/init/edit-yaml.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { generateValuesCase } from '../../support/random-values.ts';
import { dir, HELM_3, HELM_4, HOME, renderText } from './render.ts';

test('chart / edited values / Helm reads the intended value, and no other change', () => {
  const echo = join(dir, 'echo');
  mkdirSync(join(echo, 'templates'), { recursive: true });
  writeFileSync(join(echo, 'Chart.yaml'), 'apiVersion: v2\nname: echo\nversion: 1.0.0\n');
  writeFileSync(join(echo, 'templates/values.yaml'), 'values: {{ toJson .Values | b64enc }}\n');
  for (let seed = 1; seed <= 60; seed++) {
    const { text, path, value, after } = generateValuesCase(seed);
    // Only these notations may be refused.
    if (/\*a\d|!!str/.test(text)) continue;
    const input = editYaml(text, { [path.join('.')]: value }, [], HELM_READER);
    for (const helm of [HELM_3, HELM_4]) {
      const [, printed = ''] = /values: (.*)/.exec(runProgram(helm, ['template', echo, '--values=-'], { input })) ?? [];
      assert.deepEqual(JSON.parse(Buffer.from(printed, 'base64').toString()), after, input);
    }
  }
});

test('chart / edited values / an id in quotes arrives unchanged, and one that Helm has rounded is rejected', () => {
  const withChannel = (discord: unknown) => ({
    ...HOME,
    settings: { shared: { notices: { channels: [{ discord }] } } },
  });
  for (const helm of [HELM_3, HELM_4]) {
    assert.match(renderText(withChannel('1234567890123456789'), { helm }), /discord: "1234567890123456789"/);
    assert.throws(
      () => renderText(withChannel(Number('1234567890123456789')), { helm }),
      /rounded the number in settings\.shared\.notices\.channels\.0\.discord: put the number in quotes/,
    );
  }
});
