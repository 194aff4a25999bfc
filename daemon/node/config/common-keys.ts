import type { KeyInfo } from './keys.ts';
import { inlineCode, renderTable } from './markdown.ts';

/** The keys that `mindmesh init`, the tutorials and the guides have most installations set, each with its purpose. */
const COMMON_KEYS: Readonly<Record<string, string>> = {
  'node.org': 'name your organisation, the same on all nodes',
  'node.cluster': 'name the cluster of this node',
  'mesh.secret': 'accept every node that knows a shared secret',
  'mesh.join': 'find the other nodes',
  'github.token': 'access GitHub with a token',
  'github.app.id': 'access GitHub as an App, with `github.app.privateKey`',
  'ingest.github.secrets': 'receive GitHub webhooks',
  'ingest.poll.repositories': 'poll repositories, without a public URL',
  'model.provider': 'choose OpenAI or Anthropic',
  'model.apiKey': 'authenticate with the model provider',
  'model.baseUrl': 'use your own model server or gateway',
  'model.name': 'choose the model',
  'model.budgets.day': 'limit the daily spending',
  'tools.kubernetes.enabled': 'let generals read the cluster when they investigate alerts',
  routes: 'choose which generals get which events',
  'routing.reviewers': 'have one reviewer or all five read a pull request',
  'effects.comments': 'post comments',
  'effects.reviews': 'post reviews with inline comments',
  'effects.checks': 'publish the check `mindmesh`',
};

/** Renders the table that opens docs/configuration.md. Throws if it would link to a key that is not among `keys`. */
export function renderCommonKeys(keys: readonly KeyInfo[]): string {
  const rows = Object.entries(COMMON_KEYS).map(([key, purpose]) => {
    if (!keys.some((known) => known.key === key)) {
      throw new Error(`The common key ${key} does not exist. Correct it in daemon/node/config/common-keys.ts.`);
    }
    return [`[${inlineCode(key)}](#${key.replaceAll('.', '').toLowerCase()})`, purpose];
  });
  return renderTable(['Key', 'Purpose'], rows);
}
