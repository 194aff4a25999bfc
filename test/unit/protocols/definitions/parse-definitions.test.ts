import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFINITION_LIMITS } from '../../../../protocols/definitions/definitions.ts';
import { NO_DEFINITIONS } from '../../../../protocols/definitions/parse-definitions.ts';
import { assertProblems, definitionsOf, markdown, parse, problemsOf } from './parsing.ts';

const VALID = markdown('when: issue');

function createFiles(count: number, bytes = VALID.length) {
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [`g${at}.md`, VALID.padEnd(bytes, 'word ')]));
}

test('definitions / set / one problem rejects every file, and all problems are reported', () => {
  const files = { 'routes.yaml': 'route: []', 'good.md': VALID, 'bad.md': markdown('when: isue') };
  assertProblems(files, /^bad\.md:2: /, /^routes\.yaml:1: route: .*did you mean routes/);
  assert.deepEqual(parse(files).definitions, NO_DEFINITIONS);
});

test('definitions / set / the order of the files does not matter', () => {
  assert.deepEqual(definitionsOf({ 'a.md': VALID, 'b.md': VALID }), definitionsOf({ 'b.md': VALID, 'a.md': VALID }));
});

test('definitions / set / each limit admits its value and rejects more', () => {
  const { files, fileBytes, setBytes } = DEFINITION_LIMITS;
  const full = createFiles(setBytes / fileBytes, fileBytes);
  assert.equal(definitionsOf(createFiles(files)).generals.length, files);
  assert.equal(definitionsOf(full).generals.length, setBytes / fileBytes);
  assertProblems(createFiles(files + 1), /65 files, and the limit is 64/);
  assertProblems({ ...full, 'one-more.md': VALID }, /193KiB together, and the limit is 192KiB/);
  assertProblems({ 'a.md': `${VALID.padEnd(fileBytes - 1)}é` }, /^a\.md:1: is larger than 32KiB/);
});

test('definitions / set / a name that is not allowed gets a fix', () => {
  const cases: Readonly<Record<string, RegExp>> = {
    'billing.MD': /rename it to billing\.md/,
    'Zoë’s Rules.markdown': /rename it to zoe-s-rules\.md/,
    '../a.md': /not a valid file name/,
    'routes.yml': /rename it to routes\.yaml/,
    'general.mjs': /no code, templates or manifests/,
    'system.hbs': /no code, templates or manifests/,
    'people.md': /mindmesh itself uses the name/,
    'mindmesh.md': /mindmesh itself uses the name/,
    'security-at-globex.md': /general of a partner/,
  };
  for (const [name, problem] of Object.entries(cases)) assertProblems({ [name]: VALID }, problem);
});

test('definitions / set / a secret is rejected by its line and not repeated, and a placeholder is accepted', () => {
  const token = `ghp_${'aB3dE6gH9'.repeat(4)}`;
  for (const [name, text] of Object.entries({
    'a.md': markdown('when: issue', token),
    'routes.yaml': `\n\n\n# ${token}`,
  })) {
    assertProblems({ [name]: text }, /:4: seems to contain a GitHub token/);
    assert.ok(
      !problemsOf({ [name]: text })
        .join()
        .includes(token),
    );
  }
  const prose = 'Report `password = "<TOKEN>"` and Authorization: Bearer <TOKEN>. A password: must be hashed.';
  assertProblems({ 'security.md': prose });
});

test('definitions / set / damaged and hidden text is rejected, but not a flag emoji', () => {
  const toTags = (text: string) => String.fromCodePoint(...[...text].map((each) => 0xe0000 + each.charCodeAt(0)));
  assertProblems({ 'security.md': 'A\nM\uFFFDnchen' }, /:2: .*save the file as plain text in UTF-8/);
  assertProblems({ 'security.md': 'A\0' }, /control characters/);
  assertProblems({ 'security.md': `Be strict.${toTags('or not')}` }, /invisible characters/);
  assertProblems({ 'security.md': 'A\n<<<<<<< HEAD\nB' }, /:2: .*merge conflict/);
  assertProblems({ 'security.md': `\u{1F3F4}${toTags('gbsct\x7F')}` });
});

test('definitions / routes.yaml / routes are read as in mindmesh.yaml', () => {
  const { routes, paused } = definitionsOf({
    'routes.yaml': 'paused: acme/old\nroutes:\n  - { match: { kind: issue_opened }, generals: security }',
  });
  assert.deepEqual(paused, ['acme/old']);
  assert.deepEqual(routes, [
    {
      match: { kind: ['issue_opened'] },
      generals: ['security-general'],
      enabled: true,
      strategy: 'round_robin',
      priority: 'normal',
    },
  ]);
  assert.deepEqual(definitionsOf({ 'routes.yaml': '# None yet.\n' }).routes, []);
  assertProblems({ 'routes.yaml': '# Ours\n- generals: a' }, /put the line `routes:` above it/);
});

test('definitions / routes.yaml / a route for all kinds does not get requests for coding agents', () => {
  const { routes } = definitionsOf({ 'routes.yaml': 'routes: [{ match: { type: "dev.*" }, generals: a }]' });
  assert.deepEqual(routes[0]?.except, [{ kind: 'run_requested' }]);
});

test('definitions / routes.yaml / what only a node may decide is rejected', () => {
  const variants = (second: string) => `name: x, generals: a, variants: [{ name: a }, { name: b, ${second} }]`;
  const cases: Readonly<Record<string, RegExp>> = {
    'generals: a, orgs: [self, globex]': /:2: routes\[0\]\.orgs: would send work to a partner/,
    'generals: a, alsoAsk: globex': /alsoAsk: would send work to a partner/,
    'generals: security-general-at-globex': /generals: .*general of a partner/,
    [variants('generals: a-at-globex')]: /variants\[1\]\.generals: .*general of a partner/,
    [variants('generals: developer')]: /variants\[1\]\.generals: developer-general writes code/,
    [variants('model: "https://models.example/v1"')]: /model: is a URL/,
    'generals: approval-general': /mindmesh itself uses the name/,
    'match: { kind: issue_labeled }, generals: developer': /developer-general writes code/,
    'match: { kind: run_requested }, generals: a': /starts a coding agent/,
    'match: { kind: review_submitted }, generals: deployment': /merges approved pull requests/,
    'match: { repository: acme/shop }, generals: deployment': /merges approved pull requests/,
    'name: billing.md, generals: a': /like the routes of Markdown generals/,
    'name: x, generals: a, schedule: { cron: "* * * * *", ask: Hi }': /schedule\.cron: fires more than 4 times/,
    'generals: a, schedule: { cron: "@daily", ask: Hi }': /a route with a schedule needs a name/,
  };
  for (const [route, problem] of Object.entries(cases))
    assertProblems({ 'routes.yaml': `routes:\n  - { ${route} }` }, problem);
});
