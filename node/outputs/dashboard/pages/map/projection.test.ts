import { expect, it } from 'vitest';
import { coordinatesText, HEIGHT, memberDots, projectionOf, WIDTH } from './projection.ts';

const at = (latitude: number, longitude: number) => ({
  neighbourhood: 0,
  latitudeMicroDeg: latitude * 1e6,
  longitudeMicroDeg: longitude * 1e6,
});

it.each([
  ['Turin', true, [at(45.015, 7.63), at(45.115, 7.71)]],
  ['Turin and Milan', false, [at(45.07, 7.68), at(45.46, 9.19)]],
  ['Sydney', false, [at(-33.87, 151.21), at(-33.7, 151.1), at(-34.2, 151)]],
  ['one location', false, Array.from({ length: 17 }, () => at(34.09, -117.44))],
])('shows each member of %s as a separate dot on the map', (_, isTurin, members) => {
  const projection = projectionOf(members);
  expect(projection.isTurin).toBe(isTurin);
  const dots = memberDots(members, projection);
  for (const { x, y } of dots) {
    expect(Math.min(x, y, WIDTH - x, HEIGHT - y)).toBeGreaterThan(0);
    expect(dots.filter((other) => Math.hypot(other.x - x, other.y - y) < 6.4)).toHaveLength(1);
  }
});

it('names the centre with its hemispheres', () => {
  expect(coordinatesText(projectionOf([at(34.09, -117.44)]).centre)).toBe('34.09° N, 117.44° W');
});
