import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AgentChoice,
  type AgentProvider,
  chooseAgent,
} from '../../../../../agents/runs/controller/choose-agent.ts';

const openai: AgentProvider = {
  provider: 'openai',
  models: ['gpt', 'gpt-pro'].map((model) => ({ provider: 'openai', model })),
};
const anthropic: AgentProvider = { provider: 'anthropic', models: [{ provider: 'anthropic', model: 'opus' }] };

const CASES: readonly {
  id: string;
  configured?: Partial<AgentChoice>;
  providers: readonly AgentProvider[];
  large?: readonly string[];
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
  { id: 'a large model', providers: [openai], large: ['openai/gpt-pro'], choice: { agent: 'pi', model: 'gpt-pro' } },
  {
    id: 'a large model that the agent does not support',
    providers: [openai, anthropic],
    large: ['openai/gpt-pro'],
    choice: { agent: 'claude', model: 'opus' },
  },
  {
    id: 'a large and a configured model',
    configured: { model: 'gpt' },
    providers: [openai],
    large: ['openai/gpt-pro'],
    choice: { agent: 'pi', model: 'gpt' },
  },
  { id: 'no provider', providers: [], choice: { agent: 'pi', model: undefined } },
];
for (const { id, configured = {}, providers, large, choice } of CASES) {
  test(`runs / choose agent / with ${id}`, () => assert.deepEqual(chooseAgent(configured, providers, large), choice));
}
