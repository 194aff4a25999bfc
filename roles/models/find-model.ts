import { type ModelChoice, modelIdOf } from './model-plan.ts';

/** Returns the models that an agent may mean by a name: `opus` is claude-opus-5-5 if that is configured. */
export function findModel(name: string, models: readonly ModelChoice[]): readonly ModelChoice[] {
  const exact = models.filter((choice) => choice.model === name || modelIdOf(choice) === name);
  return exact.length > 0 ? exact : models.filter((choice) => choice.model.split('-').includes(name));
}
