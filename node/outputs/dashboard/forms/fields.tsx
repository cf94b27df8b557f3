/** Text fields that say beside themselves what is wrong with their text. */
import { type ComponentProps, type KeyboardEvent, useId, useState } from 'react';
import { type NumberRule, readNumber, writeNumber } from './read-number.ts';

interface FieldProps extends Omit<ComponentProps<'input'>, 'onChange' | 'value'> {
  label: string;
  value: string;
  onChange(typed: string): void;
}

export function Field({ label, problem, onChange, ...input }: FieldProps & { problem: string | undefined }) {
  const problemId = useId();

  return (
    <>
      <label>
        {label}{' '}
        <input
          {...input}
          autoComplete="off"
          spellCheck={false}
          aria-invalid={problem !== undefined}
          aria-describedby={problem === undefined ? undefined : problemId}
          onChange={({ target }) => onChange(target.value)}
        />
      </label>
      {problem !== undefined && (
        <small id={problemId} role="alert" className="problem">
          {problem}
        </small>
      )}
    </>
  );
}

/** A phone's keypads for numbers have no minus sign. */
function chooseKeypad({ min, decimals = 0 }: NumberRule) {
  if (min < 0) return 'text';
  return decimals > 0 ? 'decimal' : 'numeric';
}

/** Use it for every number. A browser's own number field drops a comma or a point, depending on its language. */
export function NumberField({ rule, ...field }: FieldProps & { rule: NumberRule }) {
  const { value, problem } = readNumber(field.value, rule);
  const one = 10 ** (rule.decimals ?? 0);

  const stepByKey = (event: KeyboardEvent) => {
    const change = { ArrowUp: one, ArrowDown: -one }[event.key];
    if (change === undefined || value === undefined) return;

    event.preventDefault();
    field.onChange(writeNumber(Math.min(rule.max, Math.max(rule.min, value + change)), rule));
  };

  // It has no role "spinbutton", with which VoiceOver on iOS opens no keypad.
  return <Field {...field} problem={problem} inputMode={chooseKeypad(rule)} onKeyDown={stepByKey} />;
}

interface StepFieldProps extends NumberRule {
  label: string;
  step: number;
  onChange(step: number): void;
}

/** Chooses a step with each valid text. Other text stays until the field is left, so that it can be completed. */
export function StepField({ label, step, min, max, onChange }: StepFieldProps) {
  // The page follows with a delay, so only a step that was not typed here replaces the text.
  const [draft, setDraft] = useState<{ typed: string; steps: readonly number[] } | null>(null);
  const current = draft?.steps.includes(step) ? draft : null;
  const rule = { min, max: Math.max(max, step) };

  const onType = (typed: string) => {
    const { value } = readNumber(typed, rule);
    setDraft({ typed, steps: [...(current?.steps ?? []), value ?? step, step] });
    if (value !== undefined) onChange(value);
  };

  return (
    <NumberField
      label={label}
      rule={rule}
      value={current?.typed ?? String(step)}
      onChange={onType}
      onBlur={() => setDraft(null)}
    />
  );
}
