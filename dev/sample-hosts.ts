/**
 * The network of the sample's hosts, loaded into the watcher of `make up SAMPLE=1`. Their addresses
 * are on no interface, so a connection to one goes to loopback, where this kernel answers for it.
 */
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { contains, parseAddress, parseCidr } from '../core/address.ts';
import { must } from '../core/assert.ts';

const HOSTS: string = '203.0.113.8/29';
const hosts = must(parseCidr(HOSTS), 'the network of the hosts');
const { connect } = net;

function connectOnLoopback(options: net.TcpNetConnectOpts, ...rest: unknown[]): net.Socket {
  const address = parseAddress(options.host ?? '');
  const isSample = address !== undefined && contains(hosts, address);
  const target = isSample ? { ...options, host: '127.64.0.1' } : options;
  return Reflect.apply(connect, net, [target, ...rest]);
}

Object.assign(net, { connect: connectOnLoopback });
syncBuiltinESMExports();
// Only this module allows those probes, so none can leave the machine without it.
process.env['SLUICE_PROBE_HOST_CIDRS'] += `,${HOSTS}`;
