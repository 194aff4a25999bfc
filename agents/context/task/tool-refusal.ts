export interface ReadOutcome {
  /** The source of the call could not be read, or only in part. Not for a call that the model can correct. */
  readonly isUnreadable?: boolean;
}

/** Why a call returned nothing, for the model. */
export interface ToolRefusal extends ReadOutcome {
  readonly refusal: string;
}
