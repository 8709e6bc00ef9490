/** The sections to which installed alerts link, also under their old names. */
import { readFileSync } from 'node:fs';

export function alertLinkSections(): string[] {
  const rules: string = readFileSync('helm/sluice/files/alerts.yaml', 'utf8');
  const renames: string = readFileSync('helm/sluice/templates/_upgrade.tpl', 'utf8');
  const runbooks = new Map<string, string>();
  for (const [, alert = ''] of rules.matchAll(/- alert: (\w+)/g)) runbooks.set(alert, alert);
  for (const [, alert = '', oldName = ''] of renames.matchAll(/^(Sluice\w+): (Sluice\w+)/gm))
    runbooks.set(oldName, alert);
  return [...runbooks]
    .map(([name, alert]) => `## ${name}\n\n[Runbook](operate/alerts.md#${alert.toLowerCase()})`)
    .sort();
}
