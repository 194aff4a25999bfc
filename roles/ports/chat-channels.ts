/** The channels of a chat service. Every method throws a `MeshError`. */
export interface ChatChannels {
  /** Returns the id of a channel that is given by its id or name. */
  resolve(channel: string, signal: AbortSignal): Promise<string>;
}
