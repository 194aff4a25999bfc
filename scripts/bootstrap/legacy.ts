import type { CheckView } from '../../protocols/api/doctor.ts';

// compat: 0.2.0, whose `mindmesh doctor` reports no codes. The script may install an image of that release.
export function parseLegacyCheckCode({ about }: CheckView): string | undefined {
  if (about.startsWith('still starting')) return 'job-starting';
  return about.includes('but no model is configured') ? 'no-model' : undefined;
}
