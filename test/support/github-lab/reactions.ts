import { accountOf, type Json, LabProblem, ok, type Routes, textOf } from './router.ts';

/** https://docs.github.com/rest/reactions/reactions#about-reactions */
const CONTENTS = ['+1', '-1', 'laugh', 'confused', 'heart', 'hooray', 'rocket', 'eyes'];
/** https://docs.github.com/graphql/reference/enums#reactioncontent */
const GRAPHQL_NAMES: Readonly<Record<string, string>> = { '+1': 'THUMBS_UP', '-1': 'THUMBS_DOWN' };

/**
 * Gap: `emulate` has no reactions.
 * https://docs.github.com/rest/reactions/reactions#create-reaction-for-an-issue-comment: 201, or 200 if the account
 * already has it.
 */
export class LabReactions {
  readonly #ids = new Map<string, number>();

  /** Returns the reactions to a comment on an issue or pull request: `login content`. */
  on(comment: number): string[] {
    const prefix = `issues ${comment} `;
    return [...this.#ids.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }

  /**
   * Returns the reactions to a comment on lines, with a group for each content even if it is empty.
   * https://docs.github.com/graphql/reference/objects#reactiongroup
   */
  groups(comment: number, first: number): Json[] {
    const all = [...this.#ids.keys()].map((key) => key.split(' '));
    return CONTENTS.map((content) => {
      const nodes = all
        .filter(([on, id, , given]) => on === 'pulls' && Number(id) === comment && given === content)
        .map(([, , login = '']) => (login.endsWith('[bot]') ? { __typename: 'Bot' } : { __typename: 'User', login }));
      return { content: GRAPHQL_NAMES[content] ?? content.toUpperCase(), reactors: { nodes: nodes.slice(0, first) } };
    });
  }

  routes(): Routes {
    const react =
      (on: string): Routes[string] =>
      (ask) => {
        const { login } = accountOf(ask);
        const content = textOf(ask.body.content);
        if (!CONTENTS.includes(content)) throw new LabProblem(422, 'Validation Failed');
        const key = [on, ask.params.comment_id, login, content].join(' ');
        const known = this.#ids.get(key);
        const id = known ?? this.#ids.size + 1;
        this.#ids.set(key, id);
        return ok({ id, content, user: { login } }, known === undefined ? 201 : 200);
      };
    return {
      'POST /repos/{owner}/{repo}/issues/comments/{comment_id}/reactions': react('issues'),
      'POST /repos/{owner}/{repo}/pulls/comments/{comment_id}/reactions': react('pulls'),
    };
  }
}
