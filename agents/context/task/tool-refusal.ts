export interface ReadOutcome {
  /** The source of the call could not be read, or only in part. Not for a call that the model can correct. */
  readonly isUnreadable?: boolean;
  /** The call named no offered tool, or its arguments did not fit, so nothing ran. */
  readonly isMalformed?: boolean;
}

/** Why a call returned nothing, for the model. */
export interface ToolRefusal extends ReadOutcome {
  readonly refusal: string;
}
