import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { LLMock } from '@copilotkit/aimock';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { startCompanyNetwork } from '../../support/company-network.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';

const MODEL_KEY = 'the-key-of-the-model';
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };

/** A model and a GitHub that Pods reach only through a proxy, with a private authority and the right keys. */
export async function startCompany() {
  const network = await startCompanyNetwork();
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  const model = new LLMock({ port: 0, auth: { apiKeys: [MODEL_KEY] } });
  model.on({ predicate: () => true }, { content: JSON.stringify(ANSWER) });
  await model.start();
  const proxy = new URL(await network.startProxy({ hasPassword: true }));
  const port = Number(proxy.port);
  const relay = createServer((socket) => pipeline(socket, connect(port, '127.0.0.1'), socket, () => socket.destroy()));
  await once(relay.listen(0, NODE_ADDRESS), 'listening');
  proxy.host = `${NODE_ADDRESS}:${(relay.address() as AddressInfo).port}`;
  const [modelUrl, githubUrl] = [await network.publish('model', model.url), await network.publish('github', lab.url)];
  return {
    keys: {
      anthropic: MODEL_KEY,
      'github-app': lab.privateKey,
      'https-proxy': proxy.href,
      'ca-certificates': readFileSync(network.caFile, 'utf8'),
      'registry-auth': JSON.stringify({ auths: { 'registry.example.org': { auth: btoa('ada:password') } } }),
      'tls-cert': readFileSync(`${network.dir}/server.pem`, 'utf8'),
      'tls-key': readFileSync(`${network.dir}/server.key`, 'utf8'),
    },
    settings: {
      model: {
        provider: 'anthropic',
        protocol: 'messages',
        baseUrl: `${modelUrl}/v1`,
        apiKey: { file: 'keys/anthropic' },
      },
      github: { baseUrl: githubUrl, app: { id: lab.app.id, privateKey: { file: 'keys/github-app' } } },
    },
    prompts: () => JSON.stringify(model.getRequests()),
    async stop() {
      relay.close();
      network.stop();
      await Promise.all([model.stop(), lab.stop()]);
    },
  };
}
