/** Texts about the read key. */
export const readKey = {
  title: 'This node is private',
  howTo:
    "Run this in a terminal on the node's computer, with its data folder, and open the link that it prints:",
  elsewhere: 'If you reach the node at another address, add the end of that link, from #code=, to this one.',
  linkRefused:
    'The link did not work. It is wrong, already used or too old, or the node has restarted since it was printed.',
  keyStays: 'This browser keeps the key that it had, so it needs no link.',
  needed: "This needs the node's read key.",
  source: 'Open the link that "wattmesh status" prints in a terminal.',
  kept: "This browser keeps the node's read key.",
  forget: 'Forget the key',
};
