import type { Account } from './accounts.ts';
import { isJson, textOf } from './router.ts';

/**
 * Gap: `emulate` shows every membership. At GitHub it is private by default: webhooks, Apps and outsiders then see a
 * contributor, and only other members see a member.
 * https://docs.github.com/account-and-profile/concepts/organization-membership
 */
export class Memberships {
  readonly #public = new Set<string>();

  publicize(login: string): void {
    this.#public.add(login);
  }

  /** Returns JSON as an account sees it. @param viewer undefined for webhooks and anonymous requests */
  stringify(json: unknown, viewer?: Account): string {
    if (viewer?.mayWrite === true && !viewer.isApp) return JSON.stringify(json);
    return JSON.stringify(json, (_key, value: unknown) => {
      if (!isJson(value) || value.author_association !== 'MEMBER') return value;
      const isPublic = isJson(value.user) && this.#public.has(textOf(value.user.login));
      return isPublic ? value : { ...value, author_association: 'CONTRIBUTOR' };
    });
  }
}
