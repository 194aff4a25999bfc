import type { TestMeshOptions, testMesh } from '../e2e/mesh.ts';
import { type Mind, startModelServer } from './model-servers/model-server.ts';
import { openAi } from './model-servers/openai.ts';

export const SUMMARY = 'postgres-0 is out of memory.';
export const ADVICE = 'Raise its limit.';
/** A question that the model never answers. */
export const ENDLESS = 'What takes forever?';
/** A question that the model answers with nonsense. */
export const CONFUSING = 'What is confusing?';

const mind: Mind = ({ text }) => {
  if (text.includes(ENDLESS)) return new Promise(() => undefined);
  if (text.includes(CONFUSING)) return { value: { nonsense: true } };
  return { value: { summary: SUMMARY, findings: [], recommendations: [ADVICE], confidence: 0.9 } };
};

/** Starts real nodes whose generals answer questions with a scripted model. */
export async function startAskedMesh(prepare: (options: TestMeshOptions) => ReturnType<typeof testMesh>) {
  const model = await startModelServer(openAi, mind);
  const env = { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url };
  const { mesh, end } = await prepare({ env, overrides: { model: { name: 'gpt-5.6-luna' } } });
  mesh.startAll();
  const stop = async () => {
    await end().finally(() => model.close());
  };
  await mesh.waitUntilReady().catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { mesh, stop, model };
}
