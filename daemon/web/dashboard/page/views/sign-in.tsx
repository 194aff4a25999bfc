import { signIn, signInProblem } from '../me.ts';

/** Shown to users who are not signed in. */
export function SignIn() {
  const problem = signInProblem.value;
  return (
    <main class="sign-in">
      <h1>mindmesh</h1>
      <p>
        Run <code>mindmesh ui</code> on an orchestrator and follow its link, or enter a token.
      </p>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void signIn({ token: String(new FormData(event.currentTarget).get('token')).trim() });
        }}
      >
        <label>
          Token
          <input type="password" name="token" autocomplete="current-password" required />
        </label>
        <button type="submit" class="main">
          Sign in
        </button>
      </form>
      {problem && <p role="alert">{problem}</p>}
    </main>
  );
}
