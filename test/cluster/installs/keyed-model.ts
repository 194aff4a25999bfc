import { LLMock } from '@copilotkit/aimock';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';

export const MODEL_KEY = 'the-key-of-the-model';
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };

/** Starts a model that Pods reach, and that rejects every key but `MODEL_KEY`. */
export async function startKeyedModel() {
  const model = new LLMock({ host: NODE_ADDRESS, port: 0, auth: { apiKeys: [MODEL_KEY] } });
  model.on({ predicate: () => true }, { content: JSON.stringify(ANSWER) });
  await model.start();
  return {
    url: `${model.url}/v1`,
    countAnswers: () => model.getRequests().filter(({ response }) => response.status === 200).length,
    stop: () => model.stop(),
  };
}
