import { basename } from 'node:path';
import type { Concern } from '../../protocols/api/operator.ts';
import { isOff } from '../../protocols/settings/off.ts';
import type { LoadedSettings } from './load.ts';

/**
 * Warns of values that are valid, but easily mean something else than intended. Existing nodes run with them, so they
 * neither stop a node nor fail `status --check`.
 */
export function findUnclearValues({ settings, sources, blankKeys = [] }: LoadedSettings): Concern[] {
  const { org, tools, jobs } = settings;
  const names = {
    'org.policyFile': [basename(org.policyFile)],
    'tools.kubernetes.namespaces': tools.kubernetes.namespaces,
    'jobs.tools.allow': jobs.tools.allow,
  };
  const unset = blankKeys.filter((key) => (sources.get(key)?.from ?? 'default') === 'default');
  const problems = [
    ...unset.map((key) => ({
      problem: `${key} has no value, so it counts as not set`,
      fix: 'Set a value, or delete the key.',
    })),
    ...Object.entries(names).flatMap(([key, values]) =>
      values.filter(isOff).map((value) => ({
        problem: `${key}: ${value} is read as a name, not as a switch`,
        fix: `Run \`mindmesh config explain ${key}\` to see which values the key takes.`,
      })),
    ),
  ];
  return problems.map((each) => ({ level: 'warning', about: 'config', ...each }));
}
