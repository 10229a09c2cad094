// The last server of the chain as a plain class. It has a bug, which the guide finds.
import type { Output } from 'counterpoint/implementations';
import type { Entry, Message } from '../chain/machines.ts';

export class Tail {
  state: Entry = { serial: 0, value: null };

  step(input: Message | { type: 'init'; saved: Partial<Entry> | null }): Output<Entry> {
    if (input.type === 'init') return { state: Object.assign(this.state, input.saved) };
    const { type, serial } = input;
    const { value } = type === 'GET' ? this.state : input;
    const send = [{ to: 'client', message: { type: 'REPLY', serial, value } }];
    if (type === 'GET' || serial <= this.state.serial) return { state: this.state, send };
    this.state = { serial, value };
    return { state: this.state, save: { serial }, send };
  }
}
