/** The names by which an error refers to the inputs of a diagnosis. */
export interface Terms {
  readonly namespace: string;
  readonly allNamespaces: string;
  readonly selector: string;
}

export const OPTION_TERMS: Terms = { namespace: '-n', allNamespaces: '-A', selector: '-l' };

/** An agent calls a tool, and cannot pass options. */
export const TOOL_TERMS: Terms = { namespace: '`namespace`', allNamespaces: '`allNamespaces`', selector: '`selector`' };
