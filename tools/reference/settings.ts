/** The settings of the components. */
import { environment, probeFile } from '../../runtime/config/schema.ts';
import { code, section } from './table.ts';

export const settingSections = (): string[] => [
  section(
    'Variables',
    ['variable', 'default', 'meaning', 'allowed'],
    Object.values(environment).map((one) => [
      code(one.name),
      code(one.usual),
      one.about,
      one.allowed,
    ]),
  ),
  section(
    'The file of probe settings',
    ['key', 'allowed'],
    Object.values(probeFile).map((one) => [code(one.name), one.allowed]),
  ),
];
