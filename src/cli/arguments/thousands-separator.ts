import { UserError } from '../../model/data/errors.ts';

/** Rejects a list of numbers that is more likely one number, as `1,500` is. `50,100` is a list. */
export function rejectThousandsSeparator(option: string, name: string, text: string): void {
  const isAmbiguous = /^[1-9],[1-9]\d\d$/.test(text);
  if (!isAmbiguous && !/,0\d\d(,|$)/.test(text)) return;
  const advice = isAmbiguous
    ? `${text.replace(',', '')} for one number, or ${text.split(',').reverse().join()} for two`
    : '1000 for 1,000';
  throw new UserError(
    `${option} ${name}=${text} seems to have a thousands separator; commas separate the values, so write ${advice}`,
    'invalid-parameter',
  );
}
