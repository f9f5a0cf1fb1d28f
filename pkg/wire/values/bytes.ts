/**
 * Packs and unpacks typed arrays, ArrayBuffer, DataView, and Buffer as a class name plus base64 data. For a view, only
 * the bytes in its range are packed, not the whole underlying buffer. The data uses the machine's byte order, which is
 * little-endian on nearly every platform that Node.js supports.
 */
import { type Json, isArray } from '../../core/json.ts';
import { makeMarker } from './plain.ts';
import { badValueError, type ValuePath } from './value-path.ts';

type Bytes = ArrayBuffer | ArrayBufferView;

const VIEWS: readonly (new (memory: ArrayBuffer) => ArrayBufferView)[] = [
  DataView,
  Uint8Array,
  Uint8ClampedArray,
  Int8Array,
  Uint16Array,
  Int16Array,
  Uint32Array,
  Int32Array,
  Float32Array,
  Float64Array,
  BigUint64Array,
  BigInt64Array,
];

const CONSTRUCTORS = new Map<unknown, (memory: ArrayBuffer) => Bytes>([
  ['Buffer', (memory) => Buffer.from(memory)],
  ['ArrayBuffer', (memory) => memory],
  ...VIEWS.map((View) => [View.name, (memory: ArrayBuffer) => new View(memory)] as const),
]);

/** Packs binary data as a `bytes` marker (see `plain.ts`). Returns undefined for any other object. */
export function packBytes(value: object): Json | undefined {
  if (!(value instanceof ArrayBuffer) && !ArrayBuffer.isView(value)) return undefined;
  const name = classNameOf(value);
  return name === undefined ? undefined : makeMarker('bytes', [name, toBase64(value)]);
}

function classNameOf(value: Bytes): string | undefined {
  // A Buffer is also a Uint8Array, so test for Buffer first.
  if (Buffer.isBuffer(value)) return 'Buffer';
  return [ArrayBuffer, ...VIEWS].find((Class) => value instanceof Class)?.name;
}

/** Unpacks a `bytes` marker. The allocation is sized from the data received, so a sender can't inflate it. */
export function unpackBytes(content: unknown, path: ValuePath): Bytes {
  const [name, text] = isArray(content) ? content : [];
  const create = CONSTRUCTORS.get(name);
  if (create === undefined) throw badValueError(path, 'The binary data has an unknown class');
  if (typeof text !== 'string') throw badValueError(path, 'Expected a base64 string');

  // Check the decoded length to detect invalid base64, because `Buffer.from` silently skips or truncates bad input.
  const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0;
  const decoded = Buffer.from(text, 'base64');
  if (decoded.length !== (text.length / 4) * 3 - padding)
    throw badValueError(path, 'Invalid base64');
  const copy = new Uint8Array(decoded);
  try {
    return create(copy.buffer);
  } catch (error) {
    throw badValueError(
      path,
      `The data length in bytes (${copy.length}) isn't a multiple of the element size`,
      error,
    );
  }
}

function toBase64(value: Bytes): string {
  const bytes =
    value instanceof ArrayBuffer
      ? Buffer.from(value)
      : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return bytes.toString('base64');
}
