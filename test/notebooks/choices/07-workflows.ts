/** What the lesson on workflows claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const conditional = 'a conditional: valuables go by courier';
const race = 'a race: the faster carrier';
const timeout = 'a timeout: a race against a wait';
const attempts = 'up to three attempts';
const compensation = 'compensation: release the stock if payment fails';
const plain = ['a sequence', 'in parallel'];
const declines = ['declines the first call', 'declines every call'];
const stock = 'an order that failed leaves the stock as it was';
const inParallel = 'stock and payments in parallel, released if one fails';

export const experiments: readonly Experiment[] = [
  {
    expression: 'end',
    cases: [
      [
        { chosen: [...plain, attempts, compensation], payment: ['succeeds', 'is slow'] },
        { value: 'succeeds' },
      ],
      [
        { chosen: [conditional, race], item: ['pen', 'watch'], payment: declines },
        { value: 'succeeds' },
      ],
      // "A decline fails every workflow that calls payments, except up to three attempts."
      [{ chosen: [...plain, timeout], payment: declines }, { value: 'fails (declined)' }],
      [{ chosen: compensation, payment: declines }, { value: 'fails (unpaid)' }],
      [{ chosen: attempts, payment: 'declines the first call' }, { value: 'succeeds' }],
      [{ chosen: timeout, payment: 'succeeds' }, { value: 'succeeds' }],
      [{ chosen: timeout, payment: 'is slow' }, { value: 'fails (timeout)' }],
    ],
  },
  {
    cell: 'verdictView(',
    cases: [
      [
        { suspect: [...plain, race, timeout, attempts, compensation] },
        holds('every order ends', 'nothing goes on after its order'),
      ],
      [{ suspect: conditional }, violated('courier is reachable')],
      [{ suspect: 'a step behind a failure' }, violated('payments is reachable')],
      [{ suspect: 'a handler for an error that never comes' }, violated('release is reachable')],
    ],
  },
  {
    expression: 'deadSteps',
    cases: [
      [{ suspect: [...plain, race, timeout, attempts, compensation] }, { value: [] }],
      [{ suspect: conditional }, { value: ['courier is never called'] }],
      [{ suspect: 'a step behind a failure' }, { value: ['payments is never called'] }],
      [
        { suspect: 'a handler for an error that never comes' },
        { value: ['release is never called'] },
      ],
    ],
  },
  {
    cell: 'findings(balance',
    cases: [
      [{ selected: ['stock, then payments', inParallel] }, violated(stock)],
      [{ selected: 'the same, and the stock is released if payments fails' }, holds(stock)],
    ],
  },
];
