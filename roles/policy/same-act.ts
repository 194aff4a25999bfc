/** Name of the rule for a duplicate: an event that another webhook has already reported. */
export const SAME_ACT_RULE = 'same-act';
