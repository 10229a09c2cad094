/**
 * Prediction forms. The rest of the section is hidden until the reader chooses an option or skips; then the solution is
 * revealed.
 */

const cellOf = (form: Element): Element | null => form.closest('.observablehq--cell');

/** The rest of the section: the elements between the form's cell and the next heading. */
function restAfter(form: Element): readonly Element[] {
  const rest: Element[] = [];
  let next = cellOf(form)?.nextElementSibling;
  while (next && !next.querySelector('h2, form.prediction, hr')) {
    rest.push(next);
    next = next.nextElementSibling;
  }
  return rest;
}

function reveal(form: Element): void {
  cellOf(form)?.classList.add('answered');
  for (const covered of restAfter(form)) covered.classList.remove('covered');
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

/** Hides the results that follow each prediction form until the reader has chosen an option. */
export function coverAnswers(): void {
  document.addEventListener('change', onOptionChosen);
  document.addEventListener('click', ({ target }) => {
    const form = (target as Element).closest?.('.prediction');
    if (form && (target as Element).matches('button')) reveal(form);
  });
  document.addEventListener('submit', (event) => {
    if ((event.target as Element).matches('.prediction')) event.preventDefault();
  });
  for (const form of document.querySelectorAll('form.prediction'))
    for (const cell of restAfter(form)) cell.classList.add('covered');
}
