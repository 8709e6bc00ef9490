/** Sentences that end with a command, and the button that copies a text. */
import { lastCommandOf, placeholdersIn } from '../../../core/shell.ts';
import { useState } from './preact.ts';
import { useShortNames } from './short-names.ts';

const NOTICE_MS: number = 2_000;

/** Only for Sluice's own advice: a user's text must never be offered as a command. */
export function Advice({ text }: { readonly text: string }) {
  const short = useShortNames();
  const command = lastCommandOf(text);
  return (
    <>
      {short(text.slice(0, text.length - command.length))}
      {command !== '' && <Command command={command} />}
    </>
  );
}

/** The names of nodes stay whole here, because the command needs them. */
function Command({ command }: { readonly command: string }) {
  const placeholders = placeholdersIn(command);
  // Only a command that runs as it is can be copied with a click.
  if (placeholders.length > 0)
    return (
      <>
        <span class="command">
          <code>{command}</code>
        </span>{' '}
        <i>You must choose {placeholders.join(' and ')} yourself.</i>
      </>
    );
  return (
    <span class="command">
      <code>{command}</code> <CopyButton title="Copy" textOf={() => command} />
    </span>
  );
}

interface CopyProps {
  readonly title: string;
  readonly textOf: () => string;
}

export function CopyButton({ title, textOf }: CopyProps) {
  const [notice, setNotice] = useState('');
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(textOf());
      setNotice('Copied');
    } catch {
      setNotice('Not copied');
    }
    setTimeout(() => setNotice(''), NOTICE_MS);
  };
  return (
    <button type="button" class="quiet" onClick={() => void copy()}>
      <span aria-live="polite">{notice || title}</span>
    </button>
  );
}
