/** Renders an experiment's controls (see `controls.ts`) as dropdowns and counters. */
import { describeIssue, type ConfigIssue } from '../../core/errors.ts';
import { button, element } from '../dom.ts';
import type { Control } from './controls.ts';

export class ControlBar {
  readonly element = element('div', {
    class: 'controls',
    role: 'group',
    'aria-label': 'Experiment',
  });
  readonly #rejection = element('p', { class: 'declined', role: 'status' });
  #controls: readonly Control[] = [];
  readonly #onChange: (control: Control, value: string) => void;

  constructor(onChange: (control: Control, value: string) => void) {
    this.#onChange = onChange;
  }

  /** Explains why a choice is invalid, and restores the current values. */
  showRejection(issues: readonly ConfigIssue[]): void {
    this.show(this.#controls);
    const reasons = issues.map((issue) => describeIssue(issue).replace(/(?<![.?])$/, '.'));
    this.#rejection.textContent = `That change isn't allowed. ${reasons.join(' ')}`;
  }

  show(controls: readonly Control[]): void {
    this.#controls = controls;
    this.#render(controls);
  }

  #render(controls: readonly Control[]): void {
    this.#rejection.textContent = '';
    // Keep the keyboard focus on the same control.
    const focused = document.activeElement?.getAttribute('data-field');
    this.element.replaceChildren(
      ...controls.map((control) => this.#elementOf(control)),
      this.#rejection,
    );
    if (focused === null || focused === undefined) return;
    this.element.querySelector<HTMLElement>(`[data-field="${CSS.escape(focused)}"]`)?.focus();
  }

  #elementOf(control: Control): HTMLElement {
    const { field, name, value, choices, counts } = control;
    if (counts !== undefined) return this.#counter(control, counts);
    const select = element('select', { 'data-field': field });
    for (const choice of choices) {
      const option = element('option', { value: choice.value }, choice.text);
      if (choice.doc !== undefined) option.title = choice.doc;
      select.append(option);
    }
    select.value = value;
    select.title = choices.find((choice) => choice.value === value)?.doc ?? '';
    select.addEventListener('change', () => this.#onChange(control, select.value));
    return element('label', {}, element('span', {}, name), select);
  }

  /** Shows a fault count with add and remove buttons, so that users can try one more faulty node at a time. */
  #counter(control: Control, noun: string): HTMLElement {
    const { field, name, value, choices } = control;
    const count = Number(value);
    const most = Number(choices.at(-1)?.value ?? 0);
    const change = (by: 1 | -1, text: string, id: string): HTMLButtonElement => {
      const created = button(text, () => {
        // Count the click at once, because the next one can come before the simulation ends.
        const changed = { ...control, value: `${count + by}` };
        this.#render(this.#controls.map((each) => (each.field === field ? changed : each)));
        this.#onChange(control, changed.value);
      });
      created.setAttribute('data-field', `${field} ${id}`);
      created.disabled = count + by < 0 || count + by > most;
      return created;
    };
    const more = change(1, `Add ${noun}`, 'more');
    more.classList.add('danger');
    return element(
      'div',
      { class: 'counter', role: 'group', 'aria-label': name },
      element('span', {}, `${name}: `, element('b', {}, value)),
      change(-1, 'Remove one', 'fewer'),
      more,
    );
  }
}
