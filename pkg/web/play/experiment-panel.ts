/** The experiment panel. It has a YAML editor, the command to run the file, and buttons to open, save, and share. */
import { describeIssue, type ConfigIssue } from '../../core/errors.ts';
import type { PlayLaunch, PlayScene } from '../../lab/play/scene.ts';
import { button, element, download } from '../dom.ts';
import { encodeFragment } from './share-link.ts';

/** The command to use when Murmuration is installed as a package. */
const DEFAULT_RUN_COMMAND = 'npx --no-install murmuration run --config';

const SAVED_FILE = 'experiment.yaml';

export class ExperimentPanel {
  readonly element: HTMLElement;
  readonly #opened: PlayLaunch;
  readonly #onChange: (text?: string) => void;
  readonly #editor: Editor;
  readonly #command = element('div', { class: 'command' });
  readonly #warnings = element('div', { class: 'warnings', 'aria-live': 'polite' });
  readonly #status = element('span', { role: 'status' });
  /** The text of the run that's shown, and the same text with its seed. */
  #shown = { text: '', seeded: '' };
  /** Saving waits for a run in progress, which may add a seed. */
  #run: { isSaveDue: boolean } | undefined;

  /** @param onChange Called when the user has typed, or with the text of a file that they opened. */
  constructor(opened: PlayLaunch, onChange: (text?: string) => void) {
    this.#opened = opened;
    this.#onChange = onChange;
    this.#editor = new Editor(() => onChange());
    this.element = element(
      'section',
      { class: 'text' },
      element('h2', {}, element('label', { for: 'yaml' }, 'Experiment file (YAML)')),
      this.#editor.element,
      this.#warnings,
      // Omit the toolbar for a recorded run, because it can't be rerun in the browser.
      ...(opened.recorded === undefined ? [this.#tools()] : []),
      this.#command,
    );
    if (opened.recorded !== undefined) this.#editor.makeReadOnly();
  }

  get text(): string {
    return this.#editor.text;
  }

  set text(text: string) {
    this.#editor.text = text;
  }

  /** Shows validation errors in the editor. Pass an empty list to clear them. */
  showIssues(issues: readonly ConfigIssue[]): void {
    this.#editor.showIssues(issues);
  }

  showWarnings(warnings: readonly string[]): void {
    this.#warnings.replaceChildren(
      ...warnings.map((text) => element('p', { class: 'unknown' }, `Warning: ${text}`)),
    );
  }

  /** Stores the experiment in the page's URL. An unedited file stays out of it, so that a reload reads the file again. */
  async updateAddress(isForced = false): Promise<void> {
    const isOpened = this.text === this.#opened.text && !isForced;
    history.replaceState(
      null,
      '',
      isOpened ? location.pathname : `#${await encodeFragment(this.text)}`,
    );
  }

  /**
   * Shows the command that repeats a run on the user's machine.
   * @param seeded The text to save, which includes the run's seed.
   */
  showRun({ flags, onlySimulated }: PlayScene, seeded = this.text): void {
    this.#shown = { text: this.text, seeded };
    this.endRun();
    const { run = DEFAULT_RUN_COMMAND, file, text } = this.#opened;
    const isOpened = file !== undefined && text === this.text;
    this.#command.replaceChildren(
      element('p', {}, `To repeat this run, ${isOpened ? '' : 'save the file and '}use:`),
      element('code', {}, `${run} ${isOpened ? file : SAVED_FILE} ${flags}`),
      ...(onlySimulated === undefined
        ? [element('p', { class: 'soft' }, 'For real processes, use --engine tcp instead.')]
        : []),
    );
  }

  awaitRun(): void {
    this.#run ??= { isSaveDue: false };
  }

  endRun(): void {
    const isSaveDue = this.#run?.isSaveDue;
    this.#run = undefined;
    if (isSaveDue === true) this.#save();
  }

  clearStatus(): void {
    this.#status.textContent = '';
  }

  #tools(): HTMLElement {
    const file = element('input', { type: 'file', accept: '.yaml,.yml', hidden: '' });
    file.addEventListener('change', () => {
      void this.#loadFile(file.files?.[0]);
      // Otherwise, choosing the same file again wouldn't count as a change.
      file.value = '';
    });
    return element(
      'div',
      { class: 'bar' },
      button('Open file', () => file.click()),
      file,
      button('Save', () => this.#save()),
      button('Copy link', () => void this.#copyLink()),
      this.#status,
    );
  }

  #save(): void {
    const { text, seeded } = this.#shown;
    if (this.#run !== undefined) this.#run.isSaveDue = true;
    else download(SAVED_FILE, text === this.text ? seeded : this.text, 'text/yaml');
  }

  async #loadFile(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    this.#onChange(await file.text());
  }

  async #copyLink(): Promise<void> {
    await this.updateAddress(true);
    try {
      await navigator.clipboard.writeText(location.href);
      this.#status.textContent =
        this.#opened.run === undefined
          ? 'Link copied'
          : 'Link copied. It only works in this browser.';
    } catch {
      this.#status.textContent = 'Copy the link from the address bar';
    }
  }
}

/** How long to wait after the last keystroke before assuming that the user has stopped typing. */
const DEBOUNCE_MS = 250;

/** A text area with line numbers and a list of errors. */
class Editor {
  readonly element: HTMLElement;
  readonly #area = element('textarea', {
    id: 'yaml',
    spellcheck: 'false',
    autocapitalize: 'off',
    autocomplete: 'off',
    wrap: 'off',
    'aria-describedby': 'issues',
  });
  readonly #gutter = element('pre', { class: 'lines', 'aria-hidden': 'true' });
  readonly #issues = element('ul', { class: 'issues' });
  #errorLines = new Set<number>();
  #timer = 0;

  /** @param onInput Called when typing pauses. */
  constructor(onInput: () => void) {
    this.#area.addEventListener('input', () => {
      this.#renderLineNumbers();
      clearTimeout(this.#timer);
      this.#timer = window.setTimeout(onInput, DEBOUNCE_MS);
    });
    this.#area.addEventListener('scroll', () => {
      this.#gutter.scrollTop = this.#area.scrollTop;
    });
    this.element = element(
      'div',
      { class: 'editor' },
      element('div', { class: 'sheet' }, this.#gutter, this.#area),
      element('div', { id: 'issues', role: 'status' }, this.#issues),
    );
  }

  get text(): string {
    return this.#area.value;
  }

  set text(text: string) {
    if (text === this.#area.value) return;
    clearTimeout(this.#timer);
    const { scrollTop } = this.#area;
    this.#area.value = text;
    this.#area.scrollTop = scrollTop;
    this.#renderLineNumbers();
  }

  makeReadOnly(): void {
    this.#area.readOnly = true;
  }

  /** Lists the errors and highlights their line numbers. Pass an empty list to clear them. */
  showIssues(issues: readonly ConfigIssue[]): void {
    this.#errorLines = new Set(issues.flatMap(({ line }) => line ?? []));
    this.#area.setAttribute('aria-invalid', `${issues.length > 0}`);
    this.#issues.replaceChildren(
      ...issues.map((issue) => {
        const [line, text] = [issue.line, describeIssue(issue)];
        if (line === undefined) return element('li', {}, text);
        return element(
          'li',
          {},
          button(`Line ${line}`, () => this.#goTo(line)),
          ` ${text}`,
        );
      }),
    );
    this.#renderLineNumbers();
  }

  #goTo(line: number): void {
    const before = this.text.split('\n').slice(0, line - 1);
    const start = before.reduce((sum, { length }) => sum + length + 1, 0);
    const { length } = this.text.split('\n')[line - 1] ?? '';
    this.#area.focus();
    this.#area.setSelectionRange(start, start + length);
  }

  #renderLineNumbers(): void {
    // An element for every line would freeze the page for a long file.
    const parts: (HTMLElement | string)[] = [];
    let plain = '';
    for (let line = 1, lines = this.text.split('\n').length; line <= lines; line++) {
      if (this.#errorLines.has(line))
        parts.push(plain, element('span', { class: 'wrong' }, `${line}\n`));
      plain = this.#errorLines.has(line) ? '' : `${plain}${line}\n`;
    }
    this.#gutter.replaceChildren(...parts, plain);
  }
}
