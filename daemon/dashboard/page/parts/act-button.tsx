import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { AccessRole } from '../../../../protocols/api/access.ts';
import { may } from '../me.ts';
import { Dialog } from './dialog.tsx';

interface ActButtonProps {
  readonly run: (said: string) => Promise<unknown>;
  readonly children: string;
  /** Default: operator. */
  readonly role?: AccessRole;
  /** If set, a dialog says what will happen and waits for a second press. */
  readonly confirm?: string;
  /** If set, the dialog asks for a text with this label. */
  readonly asks?: string;
  /** The text may be left out. */
  readonly isOptional?: boolean;
  readonly isMain?: boolean;
  /** Shown in the dialog, like the text that is approved. */
  readonly shown?: ComponentChildren;
}

/** A button that changes something. Who may not press it sees why. */
export function ActButton(props: ActButtonProps) {
  const { run, children, role = 'operator', confirm, asks, isMain = false } = props;
  const [isOpen, setOpen] = useState(false);
  const [isBusy, setBusy] = useState(false);
  const press = async (said: string) => {
    setBusy(true);
    await run(said);
    setBusy(false);
  };
  const isAllowed = may(role);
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

interface ConfirmationProps extends ActButtonProps {
  readonly press: (said: string) => Promise<void>;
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
