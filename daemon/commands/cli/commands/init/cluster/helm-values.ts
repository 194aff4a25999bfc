import { randomBytes } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseDocument, stringify } from 'yaml';
import { MeshError } from '#protocols/errors.ts';
import { decodeText, normalizeNewlines } from '#protocols/settings/text.ts';
import { REAL_FILE_SYSTEM } from '../../../../../node/config/files.ts';
import { createFileAtomic, writeFileAtomic } from '../../../../../node/config/write-file.ts';

export const VALUES_FILE = 'values.yaml';
const MARK = '`mindmesh init` writes `settings` from mindmesh.yaml';
const NEW_VALUES = `# Values of the chart. ${MARK}, and keeps the other values that you add.

ingress:
  hosts:
    webhooks: 'off'
    orchestrator: 'off' # a host name for the API and the dashboard
settings: {}
`;
/** Helm reads YAML 1.1, in which `on` is not a text. */
const FOR_HELM = { schema: 'yaml-1.1', lineWidth: 0 } as const;
/** Files of `keys/` that have their own value, or must stay on this machine. */
const NOT_A_KEY = /^(\.|root\.|issuer\.|revoked-|tailnet-|mesh-secret$|values\.yaml$)/;

export async function classifyValues(dir: string): Promise<'new' | 'written' | 'by-hand'> {
  const text = await readValues(dir);
  if (text === undefined) return 'new';
  return text.includes(MARK) ? 'written' : 'by-hand';
}

/**
 * Writes the values that may go into git.
 * @param webhookHost undefined keeps the current one
 */
export async function writeValues(dir: string, settings: object, webhookHost: string | undefined): Promise<void> {
  const file = join(dir, VALUES_FILE);
  const document = parseDocument((await readValues(dir)) ?? NEW_VALUES, FOR_HELM);
  const [error] = document.errors;
  if (error) throw new MeshError('file-unusable', { file, problem: error.message }, { fix: 'Correct the YAML.' });
  document.set('settings', document.createNode(settings));
  if (webhookHost !== undefined) document.setIn(['ingress', 'hosts', 'webhooks'], webhookHost);
  await writeFileAtomic(file, document.toString(FOR_HELM), { mode: 0o644 });
}

/** Writes the values that are secret, from the other files of `keys/`. */
export async function writeSecretValues(keysDir: string): Promise<void> {
  await createFileAtomic(join(keysDir, 'mesh-secret'), `${randomBytes(32).toString('hex')}\n`);
  const texts = new Map<string, string>();
  for (const entry of await readdir(keysDir, { withFileTypes: true })) {
    if (entry.isDirectory()) continue;
    texts.set(entry.name, normalizeNewlines(decodeText(await readFile(join(keysDir, entry.name)))).trim());
  }
  const values = {
    secret: texts.get('mesh-secret'),
    org: { issuer: texts.get('issuer.json') },
    keys: Object.fromEntries([...texts].filter(([name]) => !NOT_A_KEY.test(name)).sort()),
    tailnet: {
      authKey: texts.get('tailnet-key'),
      loginServer: texts.get('tailnet-options')?.replace('--login-server=', ''),
    },
  };
  const text = stringify(values, { ...FOR_HELM, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
  await writeFileAtomic(
    join(keysDir, VALUES_FILE),
    `# \`mindmesh init\` writes this from the files beside it.\n${text}`,
  );
}

async function readValues(dir: string): Promise<string | undefined> {
  const bytes = await REAL_FILE_SYSTEM.read(join(dir, VALUES_FILE));
  return bytes && decodeText(bytes);
}
