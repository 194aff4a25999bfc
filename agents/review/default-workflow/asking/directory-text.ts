import { mayUseNodeTools } from '#roles/policy/allowed-tools.ts';
import { type Addressee, getOwnName, listAddressees } from '#roles/policy/asking/directory.ts';
import { loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';

const MAX_DIRECTORY_CHARS = 4_000;

/** Lists the generals that the model can ask, if any. The list is fenced, because partners write their own entries. */
export async function describeDirectory(step: StepContext): Promise<string | undefined> {
  const { allowed, parts, toolContext } = step;
  const { roster } = parts;
  if (roster === undefined || !allowed.includes('ask_general')) return undefined;
  const all = listAddressees(await loadDirectoryFacts(parts.self.org, { ...parts, roster }));
  const isInternal = mayUseNodeTools(step.task.event);
  const present = all.filter(({ obstacle, partner }) => obstacle === undefined && !(isInternal && partner));
  const clusters = Map.groupBy(
    present.filter(({ cluster }) => cluster !== undefined),
    ({ cluster }) => cluster,
  );
  const lines = [
    ...[...clusters].map(([cluster, generals]) => {
      const tools = [...new Set(generals.flatMap((each) => each.tools))];
      return `cluster ${cluster}${tools.length === 0 ? '' : ` sees ${tools.join(', ')}`}`;
    }),
    ...[...Map.groupBy(present, ({ general }) => general).values()].flatMap((places) =>
      formatGeneral(places, clusters.size),
    ),
  ];
  const list = formatTextResult('GENERALS', lines.join('\n'), toolContext.redact, [], MAX_DIRECTORY_CHARS);
  return `The generals available through ask_general. Ask only for what you cannot see or judge yourself:\n${list}`;
}

function formatGeneral(places: readonly Addressee[], clusters: number): string[] {
  const [first] = places;
  if (first === undefined) return [];
  const inClusters = places.length === clusters ? 'every cluster' : places.map(({ cluster }) => cluster).join(', ');
  const where = first.partner === undefined ? `in ${inClusters}` : `at the partner ${first.partner}`;
  return [`${getOwnName(first)} (${first.specialisations.join(', ')}) ${where}`];
}
