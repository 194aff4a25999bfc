import type { Source } from '#protocols/names.ts';
import { normalizeAlertmanager, normalizeGrafana } from './alerts/normalize.ts';
import { normalizeGitea } from './gitea/normalize.ts';
import { normalizeGithub } from './github/normalize.ts';
import { normalizeGitlens } from './normalize-gitlens.ts';
import type { Normalizer } from './normalizer.ts';

/** The normaliser for each source. */
export const NORMALIZERS: Readonly<Record<Source, Normalizer>> = {
  github: normalizeGithub,
  gitea: normalizeGitea,
  alertmanager: normalizeAlertmanager,
  grafana: normalizeGrafana,
  gitlens: normalizeGitlens,
};
