import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createOpenedEvent, measureChange, toRequestedEvent } from '../../../../../daemon/commands/review/event.ts';
import { MemoryLog } from '../../../../../daemon/commands/review/memory-log.ts';
import { computeFingerprint, type ReviewInputs } from '../../../../../daemon/commands/review/reuse/fingerprint.ts';
import { PEER, SILENT_METER } from '../../../../../daemon/commands/review/standalone.ts';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import type { ChangedFile, ForgePullRequest } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { liteRuntime } from '../../../../fakes/runtime-lite.ts';
import { configOf } from '../../node/config/loading.ts';

const FILE: ChangedFile = {
  path: 'a.ts',
  status: 'modified',
  additions: 1,
  deletions: 1,
  patch: '@@ -1 +1 @@\n-a\n+b',
};
const MANIFEST = ManifestSchema.parse({
  name: 'a-general',
  title: 'A',
  specialisations: ['a'],
  looksAt: ['a'],
  output: 'review',
});
const { config } = await configOf({});
const generals = mkdtempDisposableSync(join(tmpdir(), 'generals-'));
after(() => generals.remove());
mkdirSync(join(generals.path, MANIFEST.name));
writeFileSync(join(generals.path, MANIFEST.name, 'manifest.json'), JSON.stringify(MANIFEST));

interface Given extends Partial<Pick<ReviewInputs, 'manifests' | 'team' | 'tried' | 'files'>> {
  readonly build?: string;
  readonly config?: Partial<ReviewInputs['config']>;
  readonly request?: Partial<ReviewInputs['request']>;
  readonly pull?: Partial<ForgePullRequest>;
  readonly file?: Partial<ChangedFile>;
  readonly named?: readonly string[];
  /** Files of the base branch. */
  readonly base?: Record<string, string>;
}

async function fingerprint(given: Given): Promise<string> {
  const { manifests = [MANIFEST], team, tried = [], files = [{ ...FILE, ...given.file }], build = 'one' } = given;
  const forge = new MemoryForge({ files: given.base, pullRequest: given.pull });
  const pull = await forge.pullRequest({ repository: 'acme/app', number: 7 });
  const runtime = liteRuntime();
  const event = toRequestedEvent(createOpenedEvent(pull, measureChange(files), 'acme', runtime), given.named ?? []);
  const log = new MemoryLog(PEER, runtime.ulid(), maskSecrets);
  const stores = { journal: log, tables: log, runtime, meter: SILENT_METER };
  const loaded = { templates: { render: String }, manifests: new Map([[MANIFEST.name, MANIFEST]]) };
  const request = { cwd: '.', generals: [], post: false, ...given.request };
  const inputs = { request, tried, pull, event, files, manifests, team, signal: new AbortController().signal };
  const parts = { ...defaultParts(), ...stores, ...loaded, forge };
  return computeFingerprint({ ...inputs, config: { ...config, ...given.config } }, parts, build);
}

const { config: other } = await configOf({
  env: { OPENAI_API_KEY: 'key' },
  yaml: '{embeddings: {name: other}, effects: {offline: "off"}, sandbox: {processes: 99}}',
});
const NEXT_HEAD = { pull: { head: { ref: 'work', sha: 'c'.repeat(40) } } };
const NO_PATCH = { file: { patch: undefined, additions: 0, deletions: 0 } };
const definitions = { generals: [], extensions: [], routes: [] };

/** What differs, and what both runs have in common. */
const INPUTS: Record<string, readonly [Given, Given?]> = {
  build: [{ build: 'two' }],
  model: [{ config: { model: other.model } }],
  embeddings: [{ config: { embeddings: other.embeddings } }],
  'effects.offline': [{ config: { effects: other.effects } }],
  '--post': [{ request: { post: true } }],
  '--prove': [{ request: { prove: true } }],
  'the sandbox of proofs': [{ config: { sandbox: other.sandbox } }, { request: { prove: true } }],
  manifest: [{ manifests: [{ ...MANIFEST, looksAt: ['b'] }] }],
  team: [{ team: { specialists: [MANIFEST.name] } }],
  'named generals': [{ named: [MANIFEST.name] }],
  'tried files': [{ tried: [{ path: 'a.md', definitions }] }],
  templates: [{ config: { node: { ...config.node, generalsDir: generals.path } } }],
  URL: [{ pull: { url: 'https://forge.example/acme/app/pull/7' } }],
  subject: [{ pull: { repository: 'acme/other' } }],
  trust: [{ pull: { association: 'NONE' } }],
  'repository settings': [{ base: { '.mindmesh.yaml': 'reviews: {language: German}' } }],
  guidelines: [{ base: { 'AGENTS.md': 'Never compare with `==`.' } }],
  'rules for other reviewers': [{ base: { 'REVIEW.md': 'Never compare with `==`.' } }],
  '.gitattributes': [{ base: { '.gitattributes': 'yarn.lock -linguist-generated' } }, { file: { path: 'yarn.lock' } }],
  'a further file': [{ files: [FILE, { ...FILE, path: 'package-lock.json' }] }],
  path: [{ file: { path: 'b.ts' } }],
  'previous path': [{ file: { previousPath: 'b.ts' } }],
  status: [{ file: { status: 'other' } }],
  patch: [{ file: { patch: '@@ -1 +1 @@\n-a\n+c' } }],
  mode: [{ file: { mode: 'executable' } }],
  'previous mode': [{ file: { previousMode: 'executable' } }],
  type: [{ file: { mode: 'link', previousMode: 'link' } }],
  'binary content': [{ file: { ...NO_PATCH.file, isBinary: true } }, NO_PATCH],
  'an omitted patch': [{ file: { ...NO_PATCH.file, isOmitted: true } }, NO_PATCH],
  'the head, if a mode is unknown': [NEXT_HEAD, { file: { mode: 'unknown' } }],
};
for (const [name, [differing, common = {}]] of Object.entries(INPUTS)) {
  test(`reuse / fingerprint / depends on ${name}`, async () => {
    assert.notEqual(await fingerprint({ ...common, ...differing }), await fingerprint(common));
  });
}

const IGNORED: Record<string, Given> = {
  'the head': NEXT_HEAD,
  'the description': { pull: { title: 'Other', body: 'Other' } },
  'line numbers': { file: { patch: '@@ -9 +9 @@ f()\n-a\n+b', blobId: 'other' } },
  'a mode from the base': { file: { mode: 'executable', previousMode: 'executable' } },
  '--fail-on': { request: { failOn: 'low' } },
  'the sandbox without proofs': { config: { sandbox: other.sandbox } },
};
for (const [name, given] of Object.entries(IGNORED)) {
  test(`reuse / fingerprint / ignores ${name}`, async () =>
    assert.equal(await fingerprint(given), await fingerprint({})));
}
