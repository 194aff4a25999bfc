/** Returns the share of all text that is in lines which an earlier prompt already had. */
export function repeatedShare(prompts: readonly string[]): number {
  const earlier = new Set<string>();
  let [all, repeated] = [0, 0];
  for (const lines of prompts.map((prompt) => prompt.split('\n'))) {
    for (const line of lines) {
      all += line.length;
      if (earlier.has(line)) repeated += line.length;
    }
    for (const line of lines) earlier.add(line);
  }
  return all === 0 ? 0 : repeated / all;
}
