/** Replaces the secrets of a node's own configuration, before any pattern is applied. */
export const OWN_SECRET_MASK = '[a secret of this node]';
