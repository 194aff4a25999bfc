/** One crowded directory, such as that of translations, must leave space for the others. */
const MAX_LINE_SHARE = 0.25;
/** More subdirectories are usually alike, such as one for each language. */
const MAX_OPENED_SIBLINGS = 20;

/**
 * Lists a repository with one line for each directory, from the root down for as long as the lines fit. Subdirectories
 * have their number of files, so the model sees what it has not been shown.
 * @param canList the model has a tool to look into the subdirectories of a crowded directory
 */
export function formatOverview(paths: readonly string[], maxChars: number, canList = false): string {
  const whole = listDirectories(paths, Number.POSITIVE_INFINITY, canList);
  return whole.length <= maxChars ? whole : listDirectories(paths, maxChars, canList);
}

function listDirectories(paths: readonly string[], maxChars: number, canList: boolean): string {
  const lines: string[] = [];
  const queue = [{ directory: '', below: paths }];
  let remaining = maxChars;
  for (const { directory, below } of queue) {
    const entries = Map.groupBy(below, (path) =>
      path.slice(directory.length, path.indexOf('/', directory.length) + 1 || undefined),
    );
    const directories = [...entries].filter(([name]) => name.endsWith('/'));
    const names = [
      ...directories.map(([name, { length }]) => `${name} (${length})`),
      ...[...entries.keys()].filter((name) => !name.endsWith('/')),
    ];
    const line = `${directory || './'}: ${joinFitting(names, maxChars * MAX_LINE_SHARE)}`;
    if (line.length >= remaining) continue;
    lines.push(line);
    remaining -= line.length + 1;
    if (canList && directory !== '' && directories.length > MAX_OPENED_SIBLINGS) continue;
    for (const [name, files] of directories) queue.push({ directory: directory + name, below: files });
  }
  return [...lines.slice(0, 1), ...lines.slice(1).sort()].join('\n');
}

function joinFitting(names: readonly string[], maxChars: number): string {
  let remaining = maxChars;
  const shown = names.filter(({ length }) => {
    remaining -= length + 2;
    return remaining >= 0;
  });
  return [...shown, ...(shown.length < names.length ? [`and ${names.length - shown.length} more`] : [])].join(', ');
}
