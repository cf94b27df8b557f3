/** Text of the list of seeds. */
export const seeds = {
  title: 'Seeds',
  caption: "This node's seeds",
  address: 'Address',
  result: 'Last result',
  remedy: 'What to do',
};
