/** Fits TypeDoc to a manual: titles, addresses, navigation and a search that finds sections. */
import { copyFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import {
  type Application,
  Converter,
  DefaultTheme,
  DocumentReflection,
  IndexEvent,
  JSX,
  KindRouter,
  type NavigationElement,
  PageEvent,
  type ProjectReflection,
  type Reflection,
  RendererEvent,
  type RouterTarget,
  Slugger,
} from 'typedoc';
import { findParent, listChapters, ROOT, readPage, splitSections, toBaseName } from './pages.ts';

/** The parts of markdown-it that are used here; it ships no types. */
interface Token {
  type: string;
  content: string;
  children: Token[] | null;
}

interface MarkdownParser {
  core: { ruler: { push(name: string, rule: (state: { tokens: Token[] }) => void): void } };
}

/** These pages tell the past, so the search ranks them below the guides. */
const HISTORY = /^docs\/(adr\/|CHANGELOG|reference\/upgrade-steps)/;

const DRAW_DIAGRAMS = `
for (const code of document.querySelectorAll('code.mermaid')) {
  const diagram = Object.assign(document.createElement('div'), { className: 'diagram', textContent: code.textContent });
  code.parentElement.replaceWith(diagram);
}
mermaid.initialize({ startOnLoad: false, theme: 'neutral' });
addEventListener('load', async () => {
  // The theme hides the page until its script has run, and hidden text cannot be measured.
  while (document.body.style.display === 'none') await new Promise(requestAnimationFrame);
  await mermaid.run({ querySelector: '.diagram' });
});`;

/** Each page's Markdown file. */
const paths = new Map<RouterTarget, string>();
/** Sections are only search results, so the router does not know them by itself. */
const sectionUrls = new Map<RouterTarget, string>();

class ManualRouter extends KindRouter {
  protected override getIdealBaseName(reflection: Reflection): string {
    const path = paths.get(reflection);
    return path === undefined ? `api/${super.getIdealBaseName(reflection)}` : toBaseName(path);
  }

  override getFullUrl(target: RouterTarget): string {
    return sectionUrls.get(target) ?? super.getFullUrl(target);
  }
}

class ManualTheme extends DefaultTheme {
  override buildNavigation(project: ProjectReflection): NavigationElement[] {
    const pages = [...paths.values()];
    const toElement = (path: string): NavigationElement => {
      const children = pages.filter((page) => findParent(page) === path).map(toElement);
      const text = splitSections(readPage(path))[0]!.heading;
      return { text, path: `${toBaseName(path)}.html`, ...(children.length > 0 && { children }) };
    };

    const chapters = listChapters(pages).map(({ title, pages }) => ({
      text: title,
      children: pages.map(toElement),
    }));
    const modules = super.buildNavigation(project).filter(({ path }) => path?.startsWith('api/'));
    return [...chapters, { text: 'API reference', children: modules }];
  }
}

function namePages(project: ProjectReflection): void {
  for (const page of project.documents ?? []) {
    const path = relative(ROOT, project.files.getReflectionPath(page)!).replaceAll('\\', '/');
    paths.set(page, path);
    page.name = splitSections(readPage(path))[0]!.heading;
  }
}

/** Indexes each section by itself, so that a result opens at its heading. */
function indexSections(event: IndexEvent): void {
  const symbols = event.searchResults.filter((result) => !result.isDocument());
  const sections = [...paths].flatMap(([page, path]) => {
    const slugger = new Slugger({ lowercase: true });

    return splitSections(readPage(path)).map(({ heading, text }, index) => {
      const parent = index === 0 ? (page as Reflection).project : (page as Reflection);
      const section = new DocumentReflection(heading, parent, [{ kind: 'text', text }], {});
      section.relevanceBoost = HISTORY.test(path) ? 0.4 : 1;
      sectionUrls.set(section, `${toBaseName(path)}.html#${slugger.slug(heading)}`);
      return section;
    });
  });

  event.searchResults = [...symbols, ...sections];
  event.searchFields = event.searchResults.map(() => ({}));
}

/** TypeDoc builds a heading's anchor from plain text only. This adds its code spans, as GitHub does. */
export function keepCodeInHeadings(parser: MarkdownParser): void {
  parser.core.ruler.push('code-as-text', ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === 'code_inline')
        token.children = [{ type: 'text', content: token.content, children: null }];
    }
  });
}

/** Without a server, a link to a folder lists its files, and icons load only from the copy that a script inserts. */
function fitToFiles(page: PageEvent): void {
  page.contents &&= page.contents
    .replaceAll(/(?<= href="(?:\.\.?\/)+)(?=["#])/g, 'index.html')
    .replaceAll(/(?<=<use href=")[^"#]+/g, '');
}

/** Only a page with a diagram loads Mermaid, from the site itself. */
function addDiagrams(app: Application): void {
  const library = createRequire(import.meta.url).resolve('@mermaid-js/tiny/dist/mermaid.tiny.js');
  app.renderer.on(RendererEvent.END, ({ outputDirectory }) =>
    copyFileSync(library, join(outputDirectory, 'assets/mermaid.js')),
  );

  app.renderer.hooks.on('body.end', (context) => {
    const path = paths.get(context.page.model);
    const hasDiagram = path !== undefined && readPage(path).includes('```mermaid');
    const scripts = `<script src="${context.relativeURL('assets/mermaid.js')}"></script><script>${DRAW_DIAGRAMS}</script>`;
    return JSX.createElement(JSX.Raw, { html: hasDiagram ? scripts : '' });
  });
}

/** Defines the router and the theme named `manual`. */
export function loadManual(app: Application): void {
  app.renderer.defineRouter('manual', ManualRouter);
  app.renderer.defineTheme('manual', ManualTheme);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => namePages(project));
  app.renderer.on(IndexEvent.PREPARE_INDEX, indexSections);
  app.renderer.on(PageEvent.END, fitToFiles);
  addDiagrams(app);
}
