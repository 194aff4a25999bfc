/** Who answers a task, and what follows from that. Ask for a property, so that a new kind needs only a new row. */
export interface Answerer {
  readonly kind: 'model' | 'service' | 'coding agent' | 'rules';
  /** Its text answers the task. Rules only match patterns, and also sign the note of a task that was skipped (W9). */
  readonly judges: boolean;
  /** What it was shown counts as read, so it can complete a review, and its findings can block a merge (W12). */
  readonly decidesCheck: boolean;
  /** No model may reject its findings. */
  readonly isFinal: boolean;
  /** It runs only on a node that has a model, and so proves that the node has one. */
  readonly needsModel: boolean;
  /** It reads through the node's tools, so the mesh knows every text that it has seen (T13). */
  readonly usesTools: boolean;
  /** A partner may borrow it (T14). */
  readonly isLendable: boolean;
}

const ANSWERERS = {
  model: { judges: true, decidesCheck: true, isFinal: false, needsModel: true, usesTools: true, isLendable: true },
  service: { judges: true, decidesCheck: true, isFinal: true, needsModel: false, usesTools: false, isLendable: false },
  'coding agent': {
    judges: true,
    decidesCheck: true,
    isFinal: false,
    needsModel: false,
    usesTools: false,
    isLendable: true,
  },
  rules: { judges: false, decidesCheck: false, isFinal: true, needsModel: false, usesTools: true, isLendable: true },
} as const satisfies Record<Answerer['kind'], Omit<Answerer, 'kind'>>;

/** The stored fields that say who answered. Services and coding agents have `engine: model` too. */
interface Attribution {
  readonly engine?: string;
  readonly agent?: string;
  readonly endpoint?: string;
}

/** Returns who gave a result. */
export function getAnswerer({ engine, agent, endpoint }: Attribution): Answerer {
  if (engine !== 'model') return lookUp('rules');
  return agent === undefined ? getGeneralAnswerer({ endpoint }) : lookUp('coding agent');
}

/** Returns who is to answer for a general, by its manifest or its entry on a card. */
export function getGeneralAnswerer({ endpoint }: Pick<Attribution, 'endpoint'> = {}): Answerer {
  return lookUp(endpoint === undefined ? 'model' : 'service');
}

function lookUp(kind: Answerer['kind']): Answerer {
  return { kind, ...ANSWERERS[kind] };
}
