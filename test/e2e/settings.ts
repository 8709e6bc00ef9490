/** Reads the settings of the cluster and its benchmark from the environment. */

export function count(name: string, usual: number, least: number, most: number): number {
  const text = process.env[name] || String(usual);
  if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
  throw new Error(`invalid ${name} "${text}"; use a whole number from ${least} to ${most}`);
}
