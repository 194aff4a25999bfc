import { stringify } from 'yaml';
import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { parseSettings } from '#protocols/settings/document.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import type { Problem } from '#protocols/settings/problem.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { parseConfig } from '../../../../../node/config/document.ts';
import { checkDocument, invalidConfigError } from '../../../../../node/config/load.ts';
import { deepMerge } from '../../../../../node/config/merge.ts';
import { type HelmValues, SHARED } from './helm-values.ts';
import { omitSettings, UNREAD_SETTINGS } from './split-settings.ts';
import { VALUE_NAMES } from './value-names.ts';

/** The mappings in which the chart only warns of an unknown name. Helm rejects one elsewhere. */
const OPEN_MAPPINGS = [
  // The last four are for parent charts.
  { path: [], names: [...VALUE_NAMES, 'global', 'enabled', 'tags', 'exports'] },
  { path: ['settings'], names: ['shared', 'ops', 'agents'] },
  { path: ['serviceAccount'], names: ['annotations'] },
];
/** By convention, such a value only holds YAML anchors. */
const ANCHORS = /^(x-|[._])/;
const ROLES = { ops: 'aggregator,orchestrator', agents: 'general' } as const;
/** Keys that reach the Pods as variables. */
const KEY_VARIABLES = { GITHUB_TOKEN: 'github-token', OPENAI_API_KEY: 'openai-api-key' };

/** Stands in for the variables of a Pod, which has a mesh secret, and nothing of this shell or of a node on this machine. */
export const POD_VARIABLES = { MINDMESH_DATA_DIR: '/nonexistent', MINDMESH_SECRET: 'of the installer' };

/** @throws MeshError `config-invalid` for a value that the chart would ignore */
export function checkValueNames(values: HelmValues, file: string): void {
  const { lineOf } = parseSettings(values.text, file, z.unknown());
  const problems = OPEN_MAPPINGS.flatMap(({ path, names }) =>
    Object.keys(values.at(...path) ?? {})
      .filter((name) => !names.includes(name) && (path.length > 0 || !ANCHORS.test(name)))
      .map((name): Problem => {
        const nearest = findNearest(name, names);
        const fix = nearest ? `did you mean ${nearest}?` : 'remove it, or move it below settings.shared';
        const source = { from: 'file', file, line: lineOf([...path, name]) } as const;
        return { source, key: [...path, name].join('.'), text: `is not a value of the chart; ${fix}` };
      }),
  );
  if (problems.length > 0) throw invalidConfigError(problems);
}

/**
 * Checks the configuration that the chart composes for each part, as the Pods of that part would load it.
 * @throws MeshError `config-invalid`
 */
export function checkParts(values: HelmValues, file: string): void {
  const { lineOf } = parseSettings(values.text, file, z.unknown());
  const variables = Object.entries(KEY_VARIABLES).filter(
    ([, key]) => values.at('keys', key) ?? values.at('existingSecrets', 'keys', key),
  );
  for (const part of ['ops', 'agents'] as const) {
    const shared = omitSettings(Object(values.at(...SHARED)), UNREAD_SETTINGS[part]);
    const own = values.at('settings', part) ?? {};
    if (!isObject(own)) {
      const source = { from: 'file', file, line: lineOf(['settings', part]) } as const;
      throw invalidConfigError([{ source, key: `settings.${part}`, text: 'must be a mapping of settings' }]);
    }
    const config = { mesh: { join: ['mindmesh-peers'] } };
    for (const layer of [shared, own]) deepMerge(config, layer);
    const locate = (path: readonly PropertyKey[]) => {
      const isShared = getAtPath(own, path) === undefined && getAtPath(shared, path) !== undefined;
      return lineOf(['settings', isShared ? 'shared' : part, ...path]);
    };
    const env = { ...POD_VARIABLES, ...Object.fromEntries(variables), MINDMESH_ROLES: ROLES[part] };
    checkDocument({ ...parseConfig(stringify(config), file), lineOf: locate }, { env, cwd: '/etc/mindmesh' });
  }
}
