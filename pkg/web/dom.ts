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
  const select = element('select');
  setOptions(select, texts, 0);
  select.addEventListener('change', () => onChange(Number(select.value)));
  return { element: element('label', {}, `${name} `, select), select };
}

/** Sets a dropdown's options and selection. Unchanged options stay, so that a list doesn't close while it's open. */
export function setOptions(
  select: HTMLSelectElement,
  texts: readonly string[],
  index: number,
): void {
  while (select.length > texts.length) select.remove(select.length - 1);
  for (const [i, text] of texts.entries()) {
    const option = select.item(i) ?? select.appendChild(element('option', { value: String(i) }));
    if (option.textContent !== text) option.textContent = text;
  }
  if (select.selectedIndex !== index) select.selectedIndex = index;
}

/** @param name The accessible name and tooltip, for a button whose text isn't self-explanatory. */
export function button(
  text: string,
  onClick: (event: MouseEvent) => void,
  name?: string,
): HTMLButtonElement {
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

/** Turns a title into a file name without an extension. */
export function fileNameOf(title: string): string {
  const words = title.toLowerCase().match(/\w+/g) ?? ['data'];
  const ending = words.at(-1) === 'sample' ? `-${words.pop()}` : '';
  return words.join('-').slice(0, 60) + ending;
}
