import { useAction } from '../actions.ts';
import { signIn, signInProblem, signOut } from '../me.ts';
import { CodeText } from '../parts/fix.tsx';

/** Shown to users who are not signed in. */
export function SignIn() {
  const problem = signInProblem.value;
  const [isBusy, start] = useAction();
  return (
    <main class="sign-in">
      <h1>mindmesh</h1>
      <p>
        Run <code>mindmesh ui</code> on an orchestrator and follow its link, or enter a token.
      </p>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const token = String(new FormData(event.currentTarget).get('token')).trim();
          void start(() => signIn({ token }));
        }}
      >
        <label>
          Token
          <input type="password" name="token" autocomplete="current-password" required />
        </label>
        <button type="submit" class="main" disabled={isBusy}>
          Sign in
        </button>
      </form>
      {problem && (
        <p role="alert">
          <CodeText>{problem}</CodeText>
        </p>
      )}
    </main>
  );
}

export function SignOutButton() {
  const [isBusy, start] = useAction();
  return (
    <button type="button" class="plain" disabled={isBusy} onClick={() => void start(signOut)}>
      Sign out
    </button>
  );
}
