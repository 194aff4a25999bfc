import { useAction } from '../actions.ts';
import { continueAsViewer, isSigningIn, me, signIn, signInProblem, signOut } from '../me.ts';
import { CodeText } from '../parts/fix.tsx';

/** Shown to users who are not signed in. */
export function SignIn() {
  const problem = signInProblem.value;
  const [isBusy, start] = useAction();
  return (
    <main class="sign-in">
      <h1>mindmesh</h1>
      <p>
        Run <code>mindmesh ui</code> on an orchestrator and follow its link, or enter a token. The demo prints the path
        of its token when it starts.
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
      {me.value && (
        <p>
          <button type="button" onClick={continueAsViewer}>
            Continue as a viewer
          </button>
        </p>
      )}
      {problem && (
        <p role="alert">
          <CodeText>{problem}</CodeText>
        </p>
      )}
    </main>
  );
}

export function SignInButton() {
  const showForm = () => {
    isSigningIn.value = true;
  };
  return (
    <button type="button" class="plain" onClick={showForm}>
      Sign in
    </button>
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
