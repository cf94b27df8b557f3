/**
 * Writes the library's type declarations to dist/types/. They import no package, so they compile in any project.
 *
 * Usage: npx tsx scripts/build/declarations.ts   (npm runs it when it prepares or packs the package)
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rpcDeclarations } from './rpc-declarations.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const OUT = join(ROOT, 'dist/types');
const ENTRY = 'node/library/index.ts';
const RPC_TYPES = 'node/library/rpc-types.ts';
const IMPORT = /(^(?:import|export) .*from |^import |\bimport\()['"]([^'"]+)['"]/gm;

const declarationOf = (source: string) => source.replace(/\.ts$/, '.d.ts');

/**
 * Returns the compiler's diagnostics. It skips the modules that export SSZ types, which have no declaration form; that
 * is an error only if the public types reach one of them.
 */
function emit(outDir: string): string {
  const config = join(outDir, 'tsconfig.json');
  const compilerOptions = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: ROOT,
    typeRoots: [join(ROOT, 'node_modules/@types')],
    outDir,
  };
  const project = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions,
    files: [join(ROOT, ENTRY)],
    include: [],
  };
  writeFileSync(config, JSON.stringify(project));
  const argv = [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', config];
  const { error, stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout + stderr;
}

/** Copies the declarations that the entry point reaches. */
function copyReachable(emitted: string, diagnostics: string): void {
  const sources = new Set([ENTRY]);
  for (const source of sources) {
    const file = join(emitted, declarationOf(source));
    if (!existsSync(file)) throw new Error(`tsc wrote no declaration for ${source}:\n${diagnostics}`);
    const text = source === RPC_TYPES ? rpcDeclarations() : readFileSync(file, 'utf8');
    const rewritten = text.replaceAll(IMPORT, (_, head: string, specifier: string) => {
      if (!specifier.startsWith('.')) {
        throw new Error(
          `the library's types reach ${source}, which imports ${specifier}; users do not have that package`,
        );
      }
      sources.add(posix.join(posix.dirname(source), specifier));
      return `${head}'${specifier.replace(/\.ts$/, '.js')}'`;
    });
    const path = join(OUT, declarationOf(source));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, rewritten);
  }
}

const emitted = mkdtempSync(join(tmpdir(), 'wattmesh-declarations-'));
try {
  const diagnostics = emit(emitted);
  rmSync(OUT, { recursive: true, force: true });
  copyReachable(emitted, diagnostics);
} finally {
  rmSync(emitted, { recursive: true, force: true });
}
