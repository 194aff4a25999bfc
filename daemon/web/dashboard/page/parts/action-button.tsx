import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { AccessRole } from '#protocols/api/access.ts';
import { hasRole } from '../me.ts';
import { Dialog } from './dialog.tsx';

interface ActionButtonProps {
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

/** A button that changes something. Disabled, with the reason, if the user lacks the role. */
export function ActionButton(props: ActionButtonProps) {
  const { run, children, role = 'operator', confirm, asks, isMain = false } = props;
  const [isOpen, setOpen] = useState(false);
  const [isBusy, setBusy] = useState(false);
  const press = async (input: string) => {
    setBusy(true);
    await run(input);
    setBusy(false);
  };
  const isAllowed = hasRole(role);
  const isDirect = confirm === undefined && asks === undefined;
  return (
    <>
      <button
        type="button"
        class={isMain ? 'main' : ''}
        disabled={!isAllowed || isBusy}
        title={isAllowed ? undefined : `Requires the ${role} role`}
        onClick={() => (isDirect ? press('') : setOpen(true))}
      >
        {children}
      </button>
      {isOpen && <Confirmation {...props} press={press} close={() => setOpen(false)} />}
    </>
  );
}

interface ConfirmationProps extends ActionButtonProps {
  readonly press: (input: string) => Promise<void>;
  readonly close: () => void;
}

function Confirmation({ children, confirm, asks, isOptional = false, shown, press, close }: ConfirmationProps) {
  return (
    <Dialog title={children} close={close}>
      <form
        method="dialog"
        onSubmit={(event) => void press(String(new FormData(event.currentTarget).get('said') ?? ''))}
      >
        {confirm && <p>{confirm}</p>}
        {shown}
        {asks && (
          <label>
            {asks}
            <textarea name="said" rows={3} required={!isOptional} />
          </label>
        )}
        <footer>
          <button type="button" onClick={close}>
            Back
          </button>
          <button type="submit" class="main">
            {children}
          </button>
        </footer>
      </form>
    </Dialog>
  );
}
