interface Part {
  readonly metadata?: Readonly<Record<string, unknown>>;
}

/**
 * Omits an agent's thoughts, and its tool calls with their results, from the parts of an A2A message or artifact. A2A
 * has no mark for them. Google ADK sets `adk_thought` and `adk_type`.
 */
export function omitReasoning<T extends Part>(parts: readonly T[]): T[] {
  return parts.filter(({ metadata }) => !metadata?.adk_thought && !metadata?.adk_type);
}
