import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { AccessRole } from '#protocols/api/access.ts';
import { showProblem, useAction } from '../actions.ts';
import { hasRole } from '../me.ts';
import './action-form.css';
import { CodeText } from './fix.tsx';

type Fields = Readonly<Record<string, string>>;

/** What `run` resolves with if the action is not finished, so that the input must stay. */
export const KEEP_INPUT = Symbol('keep input');

interface ActionFormProps {
  /** Text of the submit button. */
  readonly label: string;
  /** Calls `runAction`. Gets the trimmed fields by name. */
  readonly run: (fields: Fields) => Promise<unknown>;
  /** Default: operator. */
  readonly role?: AccessRole;
  readonly class?: string;
  /** Where the input is stored. Default: by page, class and label. */
  readonly draftKey?: string;
  /** The node would refuse the action, and the form says why. */
  readonly isBlocked?: boolean;
  /** Shown before the submit button. */
  readonly buttons?: ComponentChildren;
  /** Uncontrolled fields, each with a name. */
  readonly children: ComponentChildren;
}

/** A form that changes something. The tab stores its input until the action succeeds, so it outlasts a sign-in. */
export function ActionForm({ label, run, role = 'operator', buttons, children, ...props }: ActionFormProps) {
  const { draftKey = `${location.pathname} ${props.class} ${label}` } = props;
  const form = useRef<HTMLFormElement>(null);
  const [problem, setProblem] = useState('');
  const [isBusy, start] = useAction((text) => (form.current ? setProblem(text) : showProblem(text)));
  useLayoutEffect(() => {
    for (const [name, value] of new URLSearchParams(sessionStorage.getItem(draftKey) ?? '')) {
      Object.assign(form.current?.elements.namedItem(name) ?? {}, { value });
    }
  }, [draftKey]);
  const readFields = () => [...new FormData(form.current ?? undefined)].map(([name, value]) => [name, String(value)]);
  const submit = async () => {
    setProblem('');
    const outcome = await run(Object.fromEntries(readFields().map(([name, value]) => [name, value?.trim()])));
    if (outcome === KEEP_INPUT) return;
    sessionStorage.removeItem(draftKey);
    form.current?.reset();
  };
  return (
    <form
      ref={form}
      class={`action ${props.class ?? ''}`}
      onInput={() => sessionStorage.setItem(draftKey, String(new URLSearchParams(readFields())))}
      onSubmit={(event) => {
        event.preventDefault();
        void start(submit);
      }}
    >
      {children}
      {problem && (
        <p role="alert">
          <CodeText>{problem}</CodeText>
        </p>
      )}
      <footer>
        {buttons}
        <button type="submit" class="main" disabled={isBusy || props.isBlocked || !hasRole(role)}>
          {label}
        </button>
        {!hasRole(role) && <span class="quiet">Requires the {role} role.</span>}
      </footer>
    </form>
  );
}
