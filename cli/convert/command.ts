/** The options and the help of `sluice convert`. */
import type { CommandSpec } from '../../adapters/command-line.ts';
import type { Terminal } from '../shared/terminal.ts';

export const convert = (terminal: Terminal): CommandSpec => ({
  name: 'convert',
  summary: 'print BGP objects in the other API',
  description:
    'Prints a CUDNBgpConfig as a BGPCloudConfiguration and a CUDNBgpRouting as a BGPRouting, or ' +
    'the reverse. It needs no cluster. Status and other kinds are left out. Exit code 1, and no ' +
    'output, when the other API cannot say the same.',
  operands: [],
  options: [
    { flags: '-f, --file <file...>', description: 'a file or folder, or - for stdin' },
    { flags: '-R, --recursive', description: 'also the folders in a folder' },
    {
      flags: '--to <version>',
      description: 'the API to print',
      choices: ['v1beta1', 'v1alpha1'],
      initial: 'v1beta1',
    },
  ],
  examples: [
    ['sluice convert -f bgp.yaml | kubectl apply -f -', 'the twins of v1alpha1 objects'],
    ['sluice convert -f bgp.yaml --to v1alpha1', 'the way back'],
  ],
  run: async (_, options) => {
    const { convertFiles } = await import('./convert.ts');
    const files = [options['file'] ?? []].flat().map(String);
    const to = options['to'] === 'v1alpha1' ? 'v1alpha1' : 'v1beta1';
    return convertFiles({ files, recursive: options['recursive'] === true, to }, terminal);
  },
});
