/** A number with its noun, such as "1 trade" or "2 trades". */
export const many = (count: string, noun: string): string => `${count} ${noun}${count === '1' ? '' : 's'}`;
