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

/** Some versions of Bun, such as 1.3.3, abort without a message if they cannot reserve their heap. */
const BUN_ABORT = /^bun test v.*\s+Aborted/m;
const BUN_NOTE =
  'This version of Bun aborts if it cannot reserve enough memory. Set `sandbox.memory` to 8GiB in `mindmesh.yaml`.';

/** Returns a note for each limit of the sandbox that the output of a failed command points to. */
export function explainExhaustedLimits(output: string): string[] {
  if (BUN_ABORT.test(output)) return [BUN_NOTE];
  return SYMPTOMS.filter(({ pattern }) => pattern.test(output)).map(
    ({ key, what }) => `The sandbox may have run out of ${what}. Raise \`sandbox.${key}\` in \`mindmesh.yaml\`.`,
  );
}
