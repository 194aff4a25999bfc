/** A step is a line, an element or an attribute. Ordinary texts have far fewer. */
const STEPS_PER_CHAR = 0.25;
const SPARE_STEPS = 5_000;
/** Searching or copying this many characters counts as a step. */
const CHARS_PER_STEP = 32;

export class TooComplexError extends Error {}

/** Keeps the time for a text linear in its length: both parsers need quadratic time for some inputs. */
export class StepBudget {
  #left: number;

  constructor(chars: number) {
    this.#left = SPARE_STEPS + STEPS_PER_CHAR * chars;
  }

  /** @throws TooComplexError */
  spend(steps: number): void {
    this.#left -= steps;
    if (this.#left < 0) throw new TooComplexError();
  }

  spendChars(chars: number): void {
    this.spend(chars / CHARS_PER_STEP);
  }
}
