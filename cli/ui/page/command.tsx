/** A command, and the button that copies a text. */
import { placeholdersIn } from '../../../core/shell.ts';
import { useState } from './preact.ts';
import { useShortNames } from './short-names.ts';

const NOTICE_MS: number = 2_000;

interface CommandProps {
  readonly command: string;
  /** The same command for each node that would do. */
  readonly choices?: readonly (readonly [node: string, command: string])[] | undefined;
}

/** The names of nodes stay whole here, because the command needs them. */
export function Command({ command: first, choices }: CommandProps) {
  const short = useShortNames();
  const [chosen, choose] = useState('');
  const [node, command = first] = choices?.find(([name]) => name === chosen) ?? choices?.[0] ?? [];
  const placeholders = placeholdersIn(command);
  return (
    <span class="command">
      <code>
        {command.split(' ').map((word, index) => [index > 0 && ' ', <span>{word}</span>])}
      </code>{' '}
      {choices && (
        <select
          aria-label="Node"
          value={node}
          onChange={(event) => choose(event.currentTarget.value)}
        >
          {choices.map(([name]) => (
            <option value={name}>{short(name)}</option>
          ))}
        </select>
      )}
      {/* Only a command that runs as it is can be copied with a click. */}
      {placeholders.length === 0 && <CopyButton title="Copy" textOf={() => command} />}
      {placeholders.length > 0 && <i>You must choose {placeholders.join(' and ')} yourself.</i>}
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
