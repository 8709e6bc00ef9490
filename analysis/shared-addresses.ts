/** Which addresses of ranges also belong to other objects. */
import { parseCidr } from '../core/address.ts';
import {
  type Block,
  merged,
  parseBlock,
  textOfBlock,
  within,
} from '../services/assigner/claims/blocks.ts';

export interface Owner {
  readonly name: string;
  readonly blocks: readonly Block[];
}

export function ownerOf(name: string, entries: readonly string[]): Owner {
  // MetalLB takes a CIDR that does not begin at its network for the whole network.
  const blocks = entries.map((text) => parseBlock(parseCidr(text)?.network ?? text));
  return { name, blocks: merged(blocks.filter((one) => typeof one !== 'string')) };
}

export const sharedAddresses = (ranges: readonly Owner[], { name, blocks }: Owner): string[] =>
  ranges.flatMap((range) =>
    within(blocks, range.blocks).map(
      (one) => `${range.name} contains ${textOfBlock(one)} of ${name}`,
    ),
  );
