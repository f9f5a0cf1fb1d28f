/** Custom tooltips that appear immediately. Browsers only show SVG titles after a delay. */
import { element } from './dom.ts';

const OFFSET_PX = 14;
const WIDTH_MAX_PX = 340;

const tooltip = element('div', { class: 'tip', 'aria-hidden': 'true', hidden: '' });

export function showTooltip(text: string, { clientX, clientY }: MouseEvent): void {
  if (!tooltip.isConnected) document.body.append(tooltip);
  tooltip.textContent = text;
  tooltip.hidden = false;
  const left = Math.min(
    clientX + OFFSET_PX,
    innerWidth - Math.min(WIDTH_MAX_PX, tooltip.offsetWidth),
  );
  const below = clientY + OFFSET_PX;
  const top =
    below + tooltip.offsetHeight > innerHeight ? clientY - tooltip.offsetHeight - 8 : below;
  tooltip.style.left = `${Math.max(0, left)}px`;
  tooltip.style.top = `${Math.max(0, top)}px`;
}

export function hideTooltip(): void {
  tooltip.hidden = true;
}

/** Returns the tooltip text for the SVG group (`<g>`) that contains `target`. */
export function tooltipOf(target: EventTarget | null): string | undefined {
  const group = target instanceof Element ? target.closest('g') : null;
  if (group === null) return undefined;
  const title = group.querySelector(':scope > title');
  if (title !== null) {
    // Remove the title, or the browser would show its own tooltip as well.
    group.dataset['tooltip'] = title.textContent;
    title.remove();
  }
  return group.dataset['tooltip'];
}

/** Shows the SVG titles of all drawings inside an element as tooltips. */
export function enableTooltips(root: HTMLElement): void {
  const update = (event: MouseEvent): void => {
    // A diagram that can be dragged captures the pointer, so the event's target may not be the marker.
    const text = tooltipOf(document.elementFromPoint(event.clientX, event.clientY));
    if (text === undefined) hideTooltip();
    else showTooltip(text, event);
  };
  root.addEventListener('pointermove', update);
  // A finger can't hover, so a tap shows the tooltip.
  root.addEventListener('click', update);
  addEventListener('scroll', hideTooltip);
  root.addEventListener('pointerleave', hideTooltip);
  addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') hideTooltip();
  });
}
