/** A deliberate change of something released. The test prints the line of each change that is missing here. */
export interface Correction {
  readonly change: string;
  readonly because: string;
}

const OWN_IMAGES = 'By default, a build uses the images of its own version, as each release did.';
const IMAGES = {
  'jobs.image': 'mindmesh-agent',
  'jobs.editor.image': 'mindmesh-editor',
  'sandbox.jobs.helperImage': 'mindmesh',
};

export const CORRECTIONS: readonly Correction[] = [
  {
    change: 'logs: schemasOpened: no longer 1',
    because: 'Every release writes layout 2, and migrates a store of layout 1 when it opens it.',
  },
  ...Object.entries(IMAGES).map(([key, image]) => ({
    change: `configuration: ${key}: default "${image}:0.6.0" is now "${image}:0.7.0"`,
    because: OWN_IMAGES,
  })),
  ...['knowsAsking', 'knowsCodes', 'opensTexts', 'readsKept', 'readsSharedDiffs', 'sharesSignIns'].map((flag) => ({
    change: `parts: card.${flag}: removed`,
    because:
      'Only running nodes of 0.5.0 read it. A stored card that has it still parses, because unknown fields are ignored.',
  })),
  ...['operator POST /v1/schedule', 'orchestrator POST /schedule'].map((route) => ({
    change: `routes: ${route}.body application/json.ifRunnable: removed`,
    because: 'A task that is known to fail is always rejected. A request that has the field is still accepted.',
  })),
];
