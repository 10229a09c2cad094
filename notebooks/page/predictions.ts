/**
 * Prediction forms. Until the reader chooses an option or skips, the rest of the form's section is hidden, and so is
 * every later section that is marked as a spoiler, except for its heading.
 */

const cellSelector = '.observablehq--cell';
const spoilerMark = '<!-- spoiler -->';

/** The sections that the reader has opened without making the prediction, by their first cell. */
const openedAnyway = new WeakSet<Element>();

function buttonOf(text: string, onClick: () => void): HTMLElement {
  const button = document.createElement('button');
  button.type = 'button';
  button.textContent = text;
  button.addEventListener('click', onClick);
  return button;
}

/** Stands in for a section that would give away the answer to the prediction in the cell `prediction`. */
function noticeFor(section: Element, prediction: Element): HTMLElement {
  const notice = document.createElement('p');
  notice.className = 'withheld-notice';
  const text = document.createElement('span');
  text.textContent = 'This section gives away the answer to a prediction above.';
  notice.append(
    text,
    buttonOf('Go to the prediction', () => prediction.querySelector('input')?.focus()),
    buttonOf('Show it anyway', () => {
      openedAnyway.add(section);
      updateCovers();
      const heading = section.querySelector('h2');
      heading?.setAttribute('tabindex', '-1');
      heading?.focus();
    }),
  );
  return notice;
}

function updateCovers(): void {
  for (const notice of document.querySelectorAll('.withheld-notice')) notice.remove();
  let unanswered: Element | undefined;
  let isCovered = false;
  for (const cell of document.querySelectorAll(cellSelector)) {
    const beginsSection = cell.querySelector('h2') !== null;
    if (beginsSection) {
      const isSpoiler = cell.innerHTML.includes(spoilerMark) && !openedAnyway.has(cell);
      isCovered = isSpoiler && unanswered !== undefined;
      if (isSpoiler && unanswered !== undefined) cell.after(noticeFor(cell, unanswered));
    }
    cell.classList.toggle(beginsSection ? 'withheld' : 'covered', isCovered);
    if (cell.querySelector('form.prediction') && !cell.classList.contains('answered')) {
      unanswered ??= cell;
      isCovered = true;
    }
  }
}

function reveal(form: Element): void {
  form.closest(cellSelector)?.classList.add('answered');
  updateCovers();
}

function onOptionChosen({ target }: Event): void {
  const input = target as HTMLInputElement;
  const form = input.closest?.('.prediction');
  const answer = form?.querySelector('details');
  if (!form || !answer) return;
  const correctOption = answer.querySelector('strong')?.textContent;
  const feedback = form.querySelector('.feedback') ?? document.createElement('p');
  feedback.className = 'feedback';
  feedback.setAttribute('role', 'status');
  const isCorrect = correctOption === input.parentElement?.textContent?.trim();
  feedback.textContent = isCorrect ? 'Yes, the answer is:' : 'No, the answer is:';
  answer.before(feedback);
  answer.open = true;
  reveal(form);
}

function onSkipped({ target }: Event): void {
  const form = (target as Element).closest?.('.prediction');
  if (form && (target as Element).matches('button')) reveal(form);
}

function onSubmitted(event: Event): void {
  if ((event.target as Element).matches('.prediction')) event.preventDefault();
}

/** Hides what would give away each prediction until the reader has made it. A second call changes nothing. */
export function coverAnswers(): void {
  document.addEventListener('change', onOptionChosen);
  document.addEventListener('click', onSkipped);
  document.addEventListener('submit', onSubmitted);
  updateCovers();
}
