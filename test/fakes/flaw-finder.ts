/** What a faultless reviewer answers: each added line with `FLAW name` that the prompt shows, and the remarks whose flaw it does not. */
export function flawReview(prompt: string) {
  const found = new Map<string, object>();
  let where = '';
  for (const row of prompt.split('\n')) {
    where = /^=== (.*)$/.exec(row)?.[1] ?? where;
    const [, line, name] = /^\s*(\d+) [+ ].*FLAW (\w+)/.exec(row) ?? [];
    const finding = { severity: 'high', title: `Flaw ${name}`, detail: 'It goes wrong.', where, line: Number(line) };
    if (name !== undefined) found.set(`Flaw ${name}`, finding);
  }
  const open: { id: string; title: string; where?: string }[] = JSON.parse(
    /<<<OPEN \w+\n(.*?)\nOPEN \w+>>>/s.exec(prompt)?.[1] ?? '[]',
  );
  // Without an earlier review to start from, a new file is shown whole, and has no removed line.
  const isWhole = (path = '') => new RegExp(`=== ${RegExp.escape(path)}\n +@@ -0,0 `).test(prompt);
  const isRemoved = ({ title, where }: (typeof open)[number]) =>
    !found.has(title) &&
    (isWhole(where?.split(':')[0]) || new RegExp(`^ +-.*FLAW ${title.slice(5)}$`, 'm').test(prompt));
  const settled = open.filter(isRemoved).map(({ id }) => id);
  return { summary: 'Read.', findings: [...found.values()], recommendations: [], confidence: 0.9, settled };
}

export const flaw = (name: string): string => `export const ${name} = (items) => items[1]; // FLAW ${name}\n`;

/** Returns lines that occur nowhere else. */
export function filler(name: string, length: number): string {
  return Array.from({ length }, (_, i) => `export const ${name}Line${i} = ${i};\n`).join('');
}
