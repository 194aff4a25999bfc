import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsOf } from './loading.ts';

const SHELL = { ANTHROPIC_API_KEY: 'sk-ant-api03-a', ANTHROPIC_WORKSPACE_ID: 'wrkspc_1' };
const OPENAI = { OPENAI_API_KEY: 'sk-proj-a' };
const CLAUDE = { provider: 'anthropic' };
const GATEWAY = { ...CLAUDE, baseUrl: 'https://gateway.example/v1' };
const LISTED = { ...CLAUDE, name: 'anthropic', apiKey: { env: 'ANTHROPIC_API_KEY' }, models: [{ name: 'claude' }] };

const CASES: Record<string, [model: object, env: object, keyVariable?: string, workspace?: string]> = {
  'they do not select the provider': [{}, {}],
  'OpenAI gets only its own key': [{}, OPENAI, 'OPENAI_API_KEY'],
  'Anthropic gets only its own key': [CLAUDE, OPENAI, 'ANTHROPIC_API_KEY', 'wrkspc_1'],
  'Anthropic gets no key rather than OpenAI’s': [CLAUDE, { ...OPENAI, ANTHROPIC_API_KEY: '' }, undefined, 'wrkspc_1'],
  'a variable may name the provider': [{}, { AI_MODEL_PROVIDER: 'anthropic' }, 'ANTHROPIC_API_KEY', 'wrkspc_1'],
  'OPENAI_API_KEY may hold Anthropic’s key': [CLAUDE, { OPENAI_API_KEY: 'sk-ant-b' }, 'OPENAI_API_KEY', 'wrkspc_1'],
  'AI_API_KEY comes first': [CLAUDE, { ...OPENAI, AI_API_KEY: 'b' }, 'AI_API_KEY', 'wrkspc_1'],
  'the file comes first': [{ ...CLAUDE, apiKey: { env: 'OWN' }, workspace: 'wrkspc_2' }, OPENAI, 'OWN', 'wrkspc_2'],
  'a gateway gets neither': [GATEWAY, {}],
  'a gateway keeps its key': [GATEWAY, OPENAI, 'OPENAI_API_KEY'],
  'a local proxy gets both': [{ ...CLAUDE, baseUrl: 'http://127.0.0.1:1/v1' }, {}, 'ANTHROPIC_API_KEY', 'wrkspc_1'],
  'the key of a listed provider adds no second one': [{ ...CLAUDE, providers: [LISTED] }, {}, undefined, 'wrkspc_1'],
  'a workspace that is no ID is ignored': [CLAUDE, { ANTHROPIC_WORKSPACE_ID: 'default' }, 'ANTHROPIC_API_KEY'],
};

for (const [name, [model, env, keyVariable, workspace]] of Object.entries(CASES)) {
  test(`config / Anthropic’s variables / ${name}`, async () => {
    const { settings } = await settingsOf({ yaml: JSON.stringify({ model }), env: { ...SHELL, ...env } });
    assert.deepEqual([settings.model.apiKey?.env, settings.model.workspace], [keyVariable, workspace]);
  });
}
