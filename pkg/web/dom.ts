/** Creates DOM elements. Text is never parsed as markup. */

type Tags = HTMLElementTagNameMap;

export function element<T extends keyof Tags>(
  tag: T,
  attributes: Readonly<Record<string, string>> = {},
  ...children: readonly (Node | string)[]
): Tags[T] {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

/**
 * Creates a labeled `<select>`.
 * @param onChange Called with the index of the selected option.
 */
export function dropdown(
  name: string,
  texts: readonly string[],
  onChange: (index: number) => void,
): { readonly element: HTMLElement; readonly select: HTMLSelectElement } {
  const options = texts.map((text, i) => element('option', { value: String(i) }, text));
  const select = element('select', {}, ...options);
  select.addEventListener('change', () => onChange(Number(select.value)));
  return { element: element('label', {}, `${name} `, select), select };
}

/** @param name The accessible name and tooltip, for a button whose text isn't self-explanatory. */
export function button(text: string, onClick: () => void, name?: string): HTMLButtonElement {
  const created = element('button', {
    type: 'button',
    ...(name === undefined ? {} : { 'aria-label': name, title: name }),
  });
  created.textContent = text;
  created.addEventListener('click', onClick);
  return created;
}

/** Creates a container for wide content that can be scrolled with the keyboard. */
export function scrollRegion(name: string): HTMLElement {
  return element('div', { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': name });
}

/** Downloads a string as a file. */
export function download(name: string, text: string, type: string): void {
  const url = URL.createObjectURL(new Blob([text], { type }));
  element('a', { href: url, download: name }).click();
  URL.revokeObjectURL(url);
}
