import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import type { AccessRole } from '#protocols/api/access.ts';
import { useAction } from '../actions.ts';
import { hasRole } from '../me.ts';
import { route } from '../router.ts';
import { ActionForm } from './action-form.tsx';
import { Dialog } from './dialog.tsx';
import { CodeText } from './fix.tsx';

interface ActionButtonProps {
  /** Calls `runAction`. Gets the trimmed text of the dialog. */
  readonly run: (input: string) => Promise<unknown>;
  readonly children: string;
  /** Default: operator. */
  readonly role?: AccessRole;
  /** If set, a dialog describes the action and asks for confirmation. */
  readonly confirm?: string;
  /** If set, the dialog asks for a text with this label. */
  readonly asks?: string;
  /** The text is optional. */
  readonly isOptional?: boolean;
  readonly isMain?: boolean;
  /** Extra content of the dialog, such as the text to approve. */
  readonly shown?: ComponentChildren;
}

/** The action whose dialog is open, as it was at the click. It outlives its button, which a live update may remove. */
const opened = signal<ActionButtonProps | undefined>(undefined);

// A dialog belongs to its page.
route.subscribe(() => {
  opened.value = undefined;
});

/** A button that changes something. Disabled, with the reason, if the user lacks the role. */
export function ActionButton(props: ActionButtonProps) {
  const { run, children, role = 'operator', confirm, asks, isMain = false } = props;
  const [isBusy, start] = useAction();
  const isAllowed = hasRole(role);
  const press = () => {
    if (confirm === undefined && asks === undefined) void start(() => run(''));
    else opened.value = { ...props };
  };
  return (
    <button
      type="button"
      class={isMain ? 'main' : ''}
      disabled={!isAllowed || isBusy}
      title={isAllowed ? undefined : `Requires the ${role} role`}
      onClick={press}
    >
      {children}
    </button>
  );
}

/** The dialog of the `ActionButton` that was pressed. It stays open until the action succeeds or the user leaves. */
export function ActionDialog() {
  const action = opened.value;
  if (action === undefined) return null;
  const { run, children, role, confirm, asks, isOptional = false, shown } = action;
  const draftKey = `${location.pathname} ${children} ${confirm}`;
  const close = () => {
    sessionStorage.removeItem(draftKey);
    if (opened.value === action) opened.value = undefined;
  };
  const back = (
    <button type="button" onClick={close}>
      Back
    </button>
  );
  return (
    <Dialog title={children} close={close}>
      <ActionForm
        label={children}
        role={role}
        draftKey={draftKey}
        buttons={back}
        run={({ said = '' }) => run(said).then(close)}
      >
        {confirm && (
          <p>
            <CodeText>{confirm}</CodeText>
          </p>
        )}
        {shown}
        {asks && (
          <label>
            {asks}
            <textarea name="said" rows={3} required={!isOptional} autofocus />
          </label>
        )}
      </ActionForm>
    </Dialog>
  );
}
