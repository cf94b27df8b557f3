/** Minimal browser polyfill of Node's Buffer for the SSZ library. Import it before anything that encodes. */

class LengthBuffer extends Uint8Array {
  static alloc(size: number): LengthBuffer {
    return new LengthBuffer(size);
  }

  static view(buffer: ArrayBuffer, offset: number, length: number): LengthBuffer {
    return new LengthBuffer(buffer, offset, length);
  }

  /** Little-endian; `value` must be below 2^48. */
  writeUIntLE(value: number, offset: number, byteLength: number): number {
    let rest = value;
    for (let i = 0; i < byteLength; i++) {
      this[offset + i] = rest % 256;
      rest = Math.floor(rest / 256);
    }
    return offset + byteLength;
  }
}

const runtime = globalThis as { Buffer?: unknown };
runtime.Buffer ??= Object.assign(LengthBuffer, { from: LengthBuffer.view });
