/** Generates `errors.md` from the error registry. */
import { categoryOf, ERRORS } from '../../node/platform/util/error-codes/registry.ts';
import { code, page, table } from './markdown.ts';

export function errorsPage(): string {
  const rows = Object.entries(ERRORS)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, [, description]]) => {
      const { exitCode, rpcCode } = categoryOf(name);
      return [code(name), description, String(exitCode), String(rpcCode)];
    });
  return page('Error codes', [
    'Every error and warning has a stable code. Programs should match the code, never the text. The message that accompanies a code gives the specific cause and remedy. Protocol rules are specified in [the protocol](../protocol.md).',
    '"Exit" is the [exit code](cli.md) of the command line; 1 becomes 5 when a node refuses the request with -32002, -32003, -32005, -32006 or -32009. "JSON-RPC" is `error.code`; `error.data.reason` holds the code and `error.data.hint` the remedy.',
    table(['Code', 'Meaning', 'Exit', 'JSON-RPC'], rows),
  ]);
}
