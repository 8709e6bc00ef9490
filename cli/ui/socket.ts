/**
 * The sending half of a WebSocket (RFC 6455). A browser opens only six HTTP connections to one
 * server for all its tabs, but it does not count WebSockets among them.
 */
import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

const GUID: string = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const TEXT: number = 0x81;
const CLOSE: Buffer = Buffer.from([0x88, 0]);

export function acceptSocket({ headers }: IncomingMessage, socket: Duplex): void {
  const hash = createHash('sha1').update(`${headers['sec-websocket-key']}${GUID}`);
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n' +
      `Sec-WebSocket-Accept: ${hash.digest('base64')}\r\n\r\n`,
  );
  // The page sends nothing but the frame that closes the socket.
  socket.once('data', () => closeSocket(socket)).once('end', () => closeSocket(socket));
}

export function closeSocket(socket: Duplex): void {
  if (socket.writable) socket.end(CLOSE, () => socket.destroy());
}

export function textFrame(text: string): Buffer {
  const body = Buffer.from(text);
  const { length } = body;
  if (length < 126) return Buffer.concat([Buffer.from([TEXT, length]), body]);
  const isShort = length < 65_536;
  const size = Buffer.alloc(isShort ? 2 : 8);
  if (isShort) size.writeUInt16BE(length);
  else size.writeBigUInt64BE(BigInt(length));
  return Buffer.concat([Buffer.from([TEXT, isShort ? 126 : 127]), size, body]);
}
