import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { selectShared } from '../../../../../../../daemon/commands/cli/commands/init/cluster/helm-values.ts';
import { HELM_READER, parseValues } from '../../../../../../../daemon/commands/cli/commands/init/cluster/helm-yaml.ts';
import { editYaml } from '../../../../../../../daemon/commands/cli/commands/init/edit-yaml.ts';
import { generateValuesCase } from '../../../../../../support/random-values.ts';

/** Returns the text of each top-level key, without the comments and blank lines after it. */
function splitSections(text: string): string[] {
  return text.split(/^(?="?k\d|last|<<|---)/m).map((section) => section.replace(/(\s+# end|\s)*$/, ''));
}

// test/cluster/chart/edited-values.test.ts gives files of the same generator to Helm.
test('cli / init / an edit of any values file changes only the intended value, as Helm reads it', () => {
  for (let seed = 1; seed <= 400; seed++) {
    const { text, before, path, value, after } = generateValuesCase(seed);
    const about = `seed ${seed}: ${path.join('.')} = ${JSON.stringify(value)} in\n${text.replaceAll(/\r\n?/g, '\n')}`;
    assert.deepEqual(parseValues(text), before, about);
    let edited: string;
    try {
      edited = editYaml(text, { [path.join('.')]: value }, [], HELM_READER);
    } catch (error) {
      assert.match(String(error), /would get an unintended value/, about);
      assert.match(text, /\*a\d|!!str/, about);
      continue;
    }
    assert.deepEqual(parseValues(edited), after, about);
    assert.equal(new Set(`${text}${edited}`.match(/\r\n?|\n/g)).size, 1, about);
    const others = splitSections(text).filter((section) => !section.replaceAll('"', '').startsWith(path[0] ?? ''));
    for (const section of others) assert.ok(edited.includes(section), about);
  }
});

test('cli / init / the shared settings have the values that Helm reads, on their own lines', () => {
  const text =
    'base: &log\n  level: debug\nsettings:\n  shared:\n    log: *log\n    node: { cluster: 010, region: no }\n';
  const shared = selectShared(text);
  assert.deepEqual(parse(shared), { log: { level: 'debug' }, node: { cluster: 8, region: false } });
  assert.match(shared.split('\n')[5] ?? '', /node:/);
});
