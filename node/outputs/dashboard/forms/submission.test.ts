import { setImmediate } from 'node:timers/promises';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { expect, it } from 'vitest';
import { useSubmission } from './submission.ts';

function Form({ send, forms }) {
  forms.push(useSubmission(send));
  return null;
}

/** A form that is rendered once, so that all its events arrive before the next render. */
function openForm(answer) {
  const sent = [];
  const send = (terms) => {
    sent.push(terms);
    return answer();
  };

  const forms = [];
  renderToString(createElement(Form, { send, forms }));
  return { form: forms[0], sent };
}

it('sends nothing more while it waits, nor after the answer until it is released', async () => {
  const { form, sent } = openForm(async () => 'accepted');
  form.submit('first');
  form.submit('while waiting');
  await setImmediate();

  form.submit('after the answer');
  form.release();
  form.submit('after an edit');

  expect(sent).toEqual(['first', 'after an edit']);
});

it('sends again after a failure', async () => {
  const { form, sent } = openForm(() => Promise.reject(new Error('refused')));
  form.submit('first');
  await setImmediate();

  form.submit('second');
  expect(sent).toEqual(['first', 'second']);
});
