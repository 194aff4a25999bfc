import { readRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { REPOSITORY_SETTINGS_FILES, type RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { loadSettingsWithProblems } from '../context/settings/repository-settings.ts';
import { type CheckoutStep, loadCheckout } from './checkout.ts';

/** Returns a sentence if the change sets other `tests` or `setup` than those that the proof used. */
export async function explainIgnoredSettings(step: CheckoutStep): Promise<string | undefined> {
  const { changes, read } = await loadCheckout(step);
  const path = REPOSITORY_SETTINGS_FILES.find((name) => changes.items.some((file) => file.path === name));
  const text = path && (await read(path));
  if (path === undefined || text === undefined) return undefined;
  const used = (await loadSettingsWithProblems(step.toolContext)).settings;
  const toKey = ({ tests, setup, image, services }: RepositorySettings) =>
    JSON.stringify([tests, setup, image, services]);
  if (toKey(readRepositorySettings(text, path).settings) === toKey(used)) return undefined;
  return `Your change to \`${path}\` was not used: proofs read the settings of tests from the base. Commit it to the default branch first.`;
}
