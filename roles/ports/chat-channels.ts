/** The channels of a chat service. */
export interface ChatChannels {
  /** Returns the current name of a channel, such as `#ops`. @throws MeshError */
  getName(id: string, signal: AbortSignal): Promise<string>;
}

/** Whether a channel of `notices.channels` is a pattern of names, such as `#inc-*`. */
export function isChannelPattern(channel: string): boolean {
  return channel.includes('*');
}
