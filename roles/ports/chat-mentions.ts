/** What people see of a message, as plain text. */
export interface MessageContent {
  /** What the author wrote, without the mention of the app. Only this can be a command or an address. */
  readonly text: string;
  /** Forwarded messages, tables and previews. */
  readonly attached: string;
  /** The part that may be another tool's alert: all of an app's message, or what a person forwarded. */
  readonly relayed: string;
  /** Names of the parts that are not text, such as files. */
  readonly unread: readonly string[];
}

/** A message in which a person mentions the mesh's app. */
export interface Mention extends MessageContent {
  readonly channel: string;
  readonly id: string;
  /** Id of the first message of its thread, which may be this one. */
  readonly root: string;
  /** Wall-clock milliseconds at which it was first written. */
  readonly at: number;
  readonly user: string;
  /** Another organisation can read the channel. */
  readonly isShared: boolean;
  /** The author has changed the message since it was first written. */
  readonly isEdited?: boolean;
}

export interface ThreadMessage extends MessageContent {
  readonly id: string;
  readonly at: number;
  readonly author: string;
}

export interface MentionHandlers {
  /** @param connections how many the app has, including this one and those of other programs */
  readonly onConnected: (connections?: number) => void;
  /** The mention is acknowledged when this resolves. Otherwise the chat service sends it again. */
  readonly onMention: (mention: Mention) => Promise<void>;
}

/** A chat service in which people ask questions. Every method throws a `MeshError`. */
export interface ChatMentions {
  /** Holds one connection. Resolves when the service asks for a new one or the signal aborts, and rejects if it is lost. */
  listen(handlers: MentionHandlers, signal: AbortSignal): Promise<void>;
  /** Whether the user has one of these ids, or is in a group that has. */
  isAmong(user: string, ids: readonly string[], signal: AbortSignal): Promise<boolean>;
  /** Returns a name for the records, which includes the id. Never throws. */
  describeUser(user: string, signal: AbortSignal): Promise<string>;
  /** Yields the messages before a mention in its thread, oldest first. */
  readThread(mention: Mention, signal: AbortSignal): AsyncIterable<ThreadMessage>;
  /** Shows that the mention was stored. Repeating it changes nothing. */
  react(mention: Mention, signal: AbortSignal): Promise<void>;
  /** Shows a text only to the author of a mention. */
  hint(mention: Mention, text: string, signal: AbortSignal): Promise<void>;
}
