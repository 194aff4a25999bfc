/** What programs print when the kernel refuses them a resource, by the key that raises its limit. */
const SYMPTOMS = [
  {
    key: 'disk',
    what: 'disk space',
    pattern: /No space left on device|\bENOSPC\b|File too large|File size limit exceeded/i,
  },
  {
    key: 'memory',
    what: 'memory',
    pattern:
      /Cannot allocate memory|out of memory|memory allocation of \d+ bytes failed|insufficient memory|Failed to reserve virtual memory/i,
  },
  {
    key: 'processes',
    what: 'processes or threads',
    pattern:
      /(?:fork|spawn|thread).{0,100}(?:Resource temporarily unavailable|\bEAGAIN\b)|Cannot fork|(?:create|start) new (?:OS |native )?thread|create native thread/i,
  },
];

/** Returns a note for each limit of the sandbox that the output of a failed command points to. */
export function explainExhaustedLimits(output: string): string[] {
  return SYMPTOMS.filter(({ pattern }) => pattern.test(output)).map(
    ({ key, what }) => `The sandbox may have run out of ${what}. Raise \`sandbox.${key}\` in \`mindmesh.yaml\`.`,
  );
}
