import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectLessons } from '../../../../../agents/repository/briefing/lessons.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { lessonRecord } from '../../../../fakes/agent-records.ts';

const lesson = (text: string, ...paths: string[]) => lessonRecord({ text, paths });

test('general / briefing / lessons are shown for their paths only', () => {
  const lessons = [lesson('One.', '/src'), lesson('Two.', '*.py'), lesson('Three.')];
  assert.equal(selectLessons(lessons, ['src/a.ts'], maskSecrets)[0]?.text, '- /src: One.\n- all files: Three.');
  assert.deepEqual(selectLessons(lessons.slice(0, 2), ['lib/src/a.ts'], maskSecrets), []);
});

test('general / briefing / of too many lessons the general ones give way, and the model is told', () => {
  const lessons = [...Array.from({ length: 22 }, (_, i) => lesson(`Rule ${i}.`)), lesson('Old.', '/src')];
  const lines = selectLessons(lessons, ['src/a.ts'], maskSecrets)[0]?.text.split('\n');
  assert.deepEqual(lines?.slice(18), ['- all files: Rule 18.', '- /src: Old.', '[3 more omitted.]']);
});
