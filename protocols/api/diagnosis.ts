import type { Answer } from '../work/result.ts';
import type { ReviewUsage } from './review.ts';

/** The output of `mindmesh diagnose`: docs/reference/formats.md. Its texts are masked, but untrusted. */
export interface DiagnosisView {
  /** `partial`: something was not read, or the model did not finish. */
  readonly state: 'complete' | 'partial';
  /** The context of the kubeconfig. */
  readonly context: string;
  readonly scope: string;
  /** The most likely cause first. */
  readonly leads: readonly {
    readonly isStrong: boolean;
    readonly object: string;
    readonly title: string;
    readonly evidence: readonly string[];
    readonly command: string;
  }[];
  readonly omitted: number;
  /** The leads, or their absence, hold only for these. */
  readonly examined: { readonly kinds: readonly string[]; readonly objects: number; readonly logs: number };
  /** What was not examined, and no lead needs. It never makes the result partial. */
  readonly skipped: readonly string[];
  /** What could not be read, and why. It makes the result partial. */
  readonly unread: readonly string[];
  /** Set if a model has answered. */
  readonly diagnosis?: Pick<Answer, 'summary' | 'findings' | 'recommendations' | 'confidence'>;
  /** Why the diagnosis is missing or incomplete. */
  readonly problem?: string;
  readonly fix?: string;
  /** Set if a model was asked. */
  readonly usage?: ReviewUsage;
}
