// compat: 0.4.0, whose `--helm DIR` keeps the settings in mindmesh.yaml, and copies them and the keys into Helm values.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseDocument, stringify } from 'yaml';
import { decodeText, normalizeNewlines } from '#protocols/settings/text.ts';
import { writeFileAtomic } from '../../../../../node/config/write-file.ts';
import { FOR_HELM, readValues } from './helm-values.ts';

export const VALUES_FILE = 'values.yaml';
export const MARK = '`mindmesh init` writes `settings` from mindmesh.yaml';
const NEW_VALUES = `# Values of the chart. ${MARK}, and keeps the other values that you add.

ingress:
  hosts:
    webhooks: 'off'
    orchestrator: 'off' # a host name for the API and the dashboard
settings: {}
`;
/** Files of `keys/` that have their own value, or must stay on this machine. */
const NOT_A_KEY = /^(\.|root\.|issuer\.|revoked-|tailnet-|mesh-secret$|values\.yaml$)/;

/**
 * Writes the values that may go into git.
 * @param webhookHost undefined keeps the current one
 */
export async function writeValues(file: string, settings: object, webhookHost: string | undefined): Promise<void> {
  const document = parseDocument((await readValues(file))?.text ?? NEW_VALUES, FOR_HELM);
  document.set('settings', document.createNode(settings));
  if (webhookHost !== undefined) document.setIn(['ingress', 'hosts', 'webhooks'], webhookHost);
  await writeFileAtomic(file, document.toString(FOR_HELM), { mode: 0o644 });
}

/** Writes the values that are secret, from the other files of `keys/`. */
export async function writeSecretValues(keysDir: string): Promise<void> {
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
