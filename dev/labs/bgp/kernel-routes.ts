/** Reads the IPv4 routes in the kernel of a box. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Box } from '../box.ts';
import { systemPath } from '../namespaces.ts';

/** This starts no process, so it can be asked many times a second. */
export function hasRoute(box: Box, prefix: string): boolean {
  const table: string = readFileSync(`/proc/${box.pid}/net/route`, 'utf8');
  return table.trim().split('\n').slice(1).map(prefixOf).includes(prefix);
}

export function nextHops(box: Box, prefix: string): readonly string[] {
  const [file, ...args] = box.command('wire', ['ip', 'route', 'show', prefix]);
  const route: string = execFileSync(file, args, { encoding: 'utf8', env: { PATH: systemPath } });
  return route.match(/(?<=via )\S+/g) ?? [];
}

/** The kernel prints the destination and the mask in hexadecimal, with the last byte first. */
function prefixOf(line: string): string {
  const { 1: destination = '', 7: mask = '' } = line.split('\t');
  const address: string = Buffer.from(destination, 'hex').reverse().join('.');
  const ones: string = Number.parseInt(mask, 16).toString(2).replaceAll('0', '');
  return `${address}/${ones.length}`;
}
