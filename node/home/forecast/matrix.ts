/** Minimal linear algebra for the price models: dense row-major arrays, lower triangles. */

/** Dot product of `count` elements. Four partial sums break the dependency chain of a single accumulator. */
export function dot(a: Float64Array, aStart: number, b: Float64Array, bStart: number, count: number): number {
  let s0 = 0;
  let s1 = 0;
  let s2 = 0;
  let s3 = 0;
  const whole = count - (count & 3);
  let k = 0;

  for (; k < whole; k += 4) {
    s0 += a[aStart + k]! * b[bStart + k]!;
    s1 += a[aStart + k + 1]! * b[bStart + k + 1]!;
    s2 += a[aStart + k + 2]! * b[bStart + k + 2]!;
    s3 += a[aStart + k + 3]! * b[bStart + k + 3]!;
  }

  for (; k < count; k++) s0 += a[aStart + k]! * b[bStart + k]!;
  return s0 + s1 + (s2 + s3);
}

/** Smaller pivots are rounding noise from a singular matrix; clamping them acts as a tiny ridge. */
const MIN_PIVOT = 1e-10;

/**
 * Computes row `i` of the Cholesky factor of a symmetric matrix in place. Earlier rows, and this row's columns before
 * `from`, must be factored already. `size` is the row length.
 */
export function factorRow(matrix: Float64Array, size: number, i: number, from = 0): void {
  const row = i * size;
  for (let j = from; j < i; j++) {
    const other = j * size;
    matrix[row + j] = (matrix[row + j]! - dot(matrix, row, matrix, other, j)) / matrix[other + j]!;
  }
  matrix[row + i] = Math.sqrt(Math.max(matrix[row + i]! - dot(matrix, row, matrix, row, i), MIN_PIVOT));
}

/** Products of four rows from `i` with two rows from `j` over their first `count` numbers, into `sums`. */
function dot4x2(
  m: Float64Array,
  size: number,
  i: number,
  j: number,
  count: number,
  sums: Float64Array,
): void {
  const a = i * size;
  const b = j * size;
  const a1 = a + size;
  const a2 = a + 2 * size;
  const a3 = a + 3 * size;
  const b1 = b + size;
  let s00 = 0;
  let s01 = 0;
  let s10 = 0;
  let s11 = 0;
  let s20 = 0;
  let s21 = 0;
  let s30 = 0;
  let s31 = 0;

  for (let k = 0; k < count; k++) {
    const x = m[b + k]!;
    const y = m[b1 + k]!;
    const p = m[a + k]!;
    s00 += p * x;
    s01 += p * y;
    const q = m[a1 + k]!;
    s10 += q * x;
    s11 += q * y;
    const r = m[a2 + k]!;
    s20 += r * x;
    s21 += r * y;
    const t = m[a3 + k]!;
    s30 += t * x;
    s31 += t * y;
  }

  sums[0] = s00;
  sums[1] = s01;
  sums[2] = s10;
  sums[3] = s11;
  sums[4] = s20;
  sums[5] = s21;
  sums[6] = s30;
  sums[7] = s31;
}

/**
 * Cholesky factor of the first `count` rows of a symmetric positive matrix in place; only the lower triangle is read and written. Works on blocks
 * of four rows and two columns, which reads each number from memory a third as often.
 */
export function factor(matrix: Float64Array, size: number, count = size): void {
  const sums = new Float64Array(8);
  let i = 0;

  for (; i + 4 <= count; i += 4) {
    let j = 0;
    for (; j + 2 <= i; j += 2) {
      dot4x2(matrix, size, i, j, j, sums);

      const below = j * size + size;
      const pivot = matrix[j * size + j]!;
      const link = matrix[below + j]!;
      const next = matrix[below + j + 1]!;
      for (let r = 0; r < 4; r++) {
        const at = (i + r) * size + j;
        const first = (matrix[at]! - sums[2 * r]!) / pivot;
        matrix[at] = first;
        matrix[at + 1] = (matrix[at + 1]! - sums[2 * r + 1]! - first * link) / next;
      }
    }

    for (let r = 0; r < 4; r++) factorRow(matrix, size, i + r, j);
  }

  for (; i < count; i++) factorRow(matrix, size, i);
}

/** Solves L L' x = b for the factor L of the first `count` rows; b becomes x. */
export function solveFactored(lower: Float64Array, size: number, count: number, b: Float64Array): void {
  for (let i = 0; i < count; i++) b[i] = (b[i]! - dot(lower, i * size, b, 0, i)) / lower[i * size + i]!;
  for (let i = count - 1; i >= 0; i--) {
    const x = b[i]! / lower[i * size + i]!;
    b[i] = x;
    const row = i * size;
    for (let j = 0; j < i; j++) b[j] = b[j]! - lower[row + j]! * x;
  }
}
