import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findRepeatedTranslations } from '../../../../../agents/review/default-workflow/translations.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';

const TEXTS = { de: 'Grüße, {name} (z.B. per E-Mail)!', en: 'Hello, {name}!', ja: 'こんにちは、{name}さん。' };

/** Returns the omitted locales. `@` stands for the locale, and `TEXT` for its text. */
function listOmitted(path: string, lines: string, texts: object = {}, german: Partial<ChangedFile> = {}): string[] {
  const entries = Object.entries({ ...TEXTS, ...texts });
  const files = entries.map(([locale, text]): ChangedFile => {
    const added = lines
      .replace('@', locale)
      .replace('TEXT', () => text)
      .replace(/^/gm, '+');
    const file = { path: path.replace('@', locale), additions: 1, deletions: 0, patch: `@@ -0,0 +1 @@\n${added}` };
    return { ...file, status: 'modified', ...(locale === 'de' && german) };
  });
  return findRepeatedTranslations(files).map((file) => entries[files.indexOf(file)]?.[0] ?? '');
}

test('general / translations / the same keys are shown in English only', () => {
  const formats = {
    'web/locales/@.json': '{\n  "hello": "TEXT"\n}',
    'public/locales/@/ui.json': '"hello": "TEXT",',
    'config/locales/devise.@.yml': '@:\n  hello: TEXT',
    'src/main/resources/messages_@.properties': 'home.hello=TEXT',
    'locale/@/LC_MESSAGES/django.po': 'msgid "Hello"\nmsgstr "TEXT"',
    'app/res/values-@/strings.xml': '<string name="hello">TEXT</string>',
    'App/@.lproj/Localizable.strings': '"hello" = "TEXT";',
  };
  for (const [path, lines] of Object.entries(formats)) assert.deepEqual(listOmitted(path, lines), ['de', 'ja'], path);
});

test('general / translations / code and configuration are no translations', () => {
  for (const path of ['locales/@.js', 'lang/@/app.php', 'config/@.yml', '.github/workflows/@.yml', 'i18n/@.json.rb'])
    assert.deepEqual(listOmitted(path, 'hello: "TEXT"'), [], path);
  assert.deepEqual(listOmitted('locales/@.yml', 'rtl: TEXT', { de: 'true', en: 'false', ja: 'null' }), []);
  assert.deepEqual(listOmitted('i18n/@/shop.json', '"vat": "TEXT"', { de: '19', en: '20', ja: '10' }), []);
  assert.deepEqual(listOmitted('locales/@.yml', 'hello: <%= TEXT %>'), []);
});

test('general / translations / a locale that differs in more than prose is shown', () => {
  const omit = (de: string, file?: Partial<ChangedFile>) =>
    listOmitted('locales/@.yml', 'hello: TEXT', { de, fr: "C'est {name} !" }, file);
  const additions = [
    '<script>run()</script>',
    '\\u003cimg src\\u003e',
    '<%= run %>',
    '#{run}',
    '$(run)',
    "');run('",
    '" onclick="run',
    'https://example.org',
    'example.org',
    '!ruby/object:Run',
    '\u202e',
    '%s',
    '\nother: key',
    '\nrun()',
    'a '.repeat(1_000),
  ];
  for (const text of ['Hallo', 'Hallo {nome}', ...additions.map((each) => `Hallo {name} ${each}`)])
    assert.deepEqual(omit(text), ['fr', 'ja'], text);
  for (const file of [{ previousPath: 'run.sh' }, { patch: undefined }, { status: 'added' }] as const)
    assert.deepEqual(omit(TEXTS.de, file), ['fr', 'ja']);
});

test('general / translations / a locale with broken syntax or swapped arguments is shown', () => {
  const fr = { fr: 'Salut {name}' };
  for (const de of ['Hallo: {name}', 'Hallo {name}:', '{name} ist da'])
    assert.deepEqual(listOmitted('locales/@.yml', 'hello: TEXT', { ...fr, de }), ['fr', 'ja'], de);
  const patch = '@@ -0,0 +1 @@\n+"hello": "Hallo {name}"';
  assert.deepEqual(listOmitted('locales/@.json', '"hello": "TEXT",', fr, { patch }), ['fr', 'ja']);
  const answers = { en: 'Never', de: 'Nie', fr: 'Non', ja: 'No' };
  assert.deepEqual(listOmitted('locales/@.yml', 'a: TEXT', answers), ['de', 'fr']);
  assert.deepEqual(listOmitted('locales/@.yml', 'a: "TEXT"', answers), ['de', 'fr', 'ja']);
  const days = { en: '{0} for 30 days', de: '{0} für 14 Tage', fr: "{0} d'ici 30 jours", ja: '30 日 {0}' };
  assert.deepEqual(listOmitted('messages_@.properties', 'days=TEXT', days), ['ja']);
  const counts = { en: '%s of %d', de: '%s von %d', ja: '%d の %s' };
  assert.deepEqual(listOmitted('locales/@.json', '"page": "TEXT"', counts), ['de']);
});
