import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AgentChoice, type AgentProvider, chooseAgent } from '../../../../roles/runs/choose-agent.ts';

const openai: AgentProvider = { provider: 'openai', models: [{ model: 'gpt' }, { model: 'gpt-mini' }] };
const anthropic: AgentProvider = { provider: 'anthropic', models: [{ model: 'opus' }] };

const CASES: readonly {
  id: string;
  configured?: Partial<AgentChoice>;
  providers: readonly AgentProvider[];
  choice: AgentChoice;
}[] = [
  { id: 'OpenAI alone', providers: [openai], choice: { agent: 'pi', model: 'gpt' } },
  { id: 'Anthropic alone', providers: [anthropic], choice: { agent: 'claude', model: 'opus' } },
  { id: 'both', providers: [openai, anthropic], choice: { agent: 'claude', model: 'opus' } },
  {
    id: 'both and a configured agent',
    configured: { agent: 'pi' },
    providers: [anthropic, openai],
    choice: { agent: 'pi', model: 'gpt' },
  },
  {
    id: 'an agent whose provider is missing',
    configured: { agent: 'claude' },
    providers: [openai],
    choice: { agent: 'claude', model: 'gpt' },
  },
  {
    id: 'everything configured',
    configured: { agent: 'codex', model: 'o9' },
    providers: [openai],
    choice: { agent: 'codex', model: 'o9' },
  },
  { id: 'no provider', providers: [], choice: { agent: 'pi', model: undefined } },
];
for (const { id, configured = {}, providers, choice } of CASES) {
  test(`runs / choose agent / with ${id}`, () => assert.deepEqual(chooseAgent(configured, providers), choice));
}
