import type { Tables } from '../ports/store/tables.ts';
import { getRow } from '../replica/tables/rows.ts';

/**
 * Numbers the events of each subject from 0 (W2). A table holds the recorded numbers; only those whose record is not
 * committed yet are kept here.
 */
export class SubjectNumbers {
  readonly #tables: Tables;
  readonly #uncommitted = new Map<string, number>();

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  next(subject: string): number {
    return Math.max(this.#uncommitted.get(subject) ?? -1, getRow(this.#tables, 'subjects', subject) ?? -1) + 1;
  }

  allocate(subject: string): number {
    const number = this.next(subject);
    this.#uncommitted.set(subject, number);
    return number;
  }

  /** Call once a distribution with this number is in the log. */
  markCommitted(subject: string, number: number): void {
    if ((this.#uncommitted.get(subject) ?? Number.POSITIVE_INFINITY) <= number) this.#uncommitted.delete(subject);
  }
}
