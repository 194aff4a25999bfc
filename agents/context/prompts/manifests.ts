import {
  isActivityTool,
  isCodeTool,
  isNodeTool,
  type Manifest,
  ManifestSchema,
  TOOL_NAMES,
} from '#protocols/manifest.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import { TOOL_ACCESS } from '#roles/policy/allowed-tools.ts';
import { titleOf } from './prompt.ts';

/** Manifests by the name of their general. */
export type Manifests = ReadonlyMap<string, Manifest>;

/** Returns a general's manifest. Without one, a general reads and comments for everyone. */
export function resolveManifest({ name, specialisations }: OfferedGeneral, manifests: Manifests): Manifest {
  const known = manifests.get(name);
  if (known !== undefined) return known;
  return ManifestSchema.parse({
    name,
    title: titleOf(name),
    specialisations: specialisations.length > 0 ? specialisations : ['general'],
    looksAt: ['What happened'],
    tools: TOOL_NAMES.filter(
      (tool) => TOOL_ACCESS[tool] === 'read' && !isNodeTool(tool) && !isCodeTool(tool) && !isActivityTool(tool),
    ),
  });
}
