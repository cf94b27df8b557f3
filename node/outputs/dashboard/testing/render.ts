/** Renders a part of the dashboard from a node's answers, without a browser. */
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { createElement, type ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { Router } from 'wouter';

/** Each pass registers the queries of what the answers before it have brought to the page. */
const PASSES = 4;

/** `answers` has the results by method. An `Error` is a request that failed, and a missing one still loads. */
export function renderMarkup(element: ReactNode, answers: Record<string, unknown> = {}): string {
  const client = new QueryClient({ defaultOptions: { queries: { retryOnMount: false } } });
  const children = createElement(QueryClientProvider, { client }, element);
  const page = createElement(Router, { ssrPath: '/', children });

  for (let pass = 0; pass < PASSES; pass++) {
    renderToStaticMarkup(page);
    for (const query of client.getQueryCache().getAll()) {
      const answer = answers[String(query.queryKey[1])];
      if (answer instanceof Error) query.setState({ status: 'error', error: answer });
      else client.setQueryData(query.queryKey, answer);
    }
  }

  return renderToStaticMarkup(page).replaceAll('&#x27;', "'");
}

/** Returns the text, with a line for each paragraph, item or row. */
export function render(element: ReactNode, answers: Record<string, unknown> = {}): string {
  return renderMarkup(element, answers)
    .replace(/<\/?(?:p|li|tr|section)\b[^>]*>/g, '\n')
    .replaceAll('</td>', ' ')
    .replace(/<[^>]*>/g, '');
}
