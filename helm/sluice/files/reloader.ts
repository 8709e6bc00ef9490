/** Runs beside nats-server, and makes it read its certificates again when they change. */
import { readFileSync } from 'node:fs';

const CHECK_MS = 5_000;
const [folder = '', pidFile = '']: readonly string[] = process.argv.slice(-2);
/** Unknown at first: the server may have started long before this process. */
let loaded = '';

function reloadIfChanged(): void {
  const names = ['tls.crt', 'tls.key', 'ca.crt'];
  try {
    const current = names.map((name) => readFileSync(`${folder}/${name}`, 'utf8')).join();
    if (current === loaded) return;
    const pid = Number(readFileSync(pidFile, 'utf8'));
    if (pid <= 0) throw new Error(`${pidFile} names no process`);
    process.kill(pid, 'SIGHUP');
    loaded = current;
    process.stdout.write('asked NATS to read its certificates; its log has the result\n');
  } catch (error) {
    process.stderr.write(`cannot reload NATS yet: ${String(error)}\n`);
  }
}

setInterval(reloadIfChanged, CHECK_MS);
