import { pathToFileURL } from 'node:url';
import * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Customisation } from '#roles/ports/templates.ts';

const HOOK_NAMES = ['getDomainContext', 'customizePrompt'] as const;

const ModuleSchema = z.object({
  getDomainContext: z.custom<NonNullable<Customisation['getDomainContext']>>(isFunction).optional(),
  customizePrompt: z.custom<NonNullable<Customisation['customizePrompt']>>(isFunction).optional(),
});

/**
 * Imports a custom module. Its code runs inside the daemon, with the daemon's privileges.
 * @throws MeshError `general-invalid`
 */
export async function importCustomModule(path: string): Promise<Customisation> {
  let exported: unknown;
  try {
    exported = await import(pathToFileURL(path).href);
  } catch (error) {
    throw invalidModuleError(path, errorMessage(error), error);
  }
  const parsed = ModuleSchema.safeParse({ ...(exported as object) });
  if (!parsed.success) throw invalidModuleError(path, `${HOOK_NAMES.join(' and ')} must be functions`);
  const { getDomainContext, customizePrompt } = parsed.data;
  if (getDomainContext === undefined && customizePrompt === undefined) {
    throw invalidModuleError(path, `it exports neither ${HOOK_NAMES.join(' nor ')}`);
  }
  return { getDomainContext, customizePrompt };
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

function invalidModuleError(file: string, problem: string, cause?: unknown): MeshError {
  return new MeshError('general-invalid', { file, problem }, { cause });
}
