/** The code under test: a two-phase commit participant. It returns the types of the messages that it sends. */
export class Participant {
  state: 'working' | 'voting' | 'prepared' | 'committed' | 'aborted' = 'working';

  handle(event: string): readonly string[] {
    const { state } = this;
    const hasNotVoted = state === 'working' || state === 'voting';
    if (event === 'PREPARE' && state === 'working') return this.#enter('voting');
    if (event === 'PREPARE' && (state === 'prepared' || state === 'aborted')) return ['VOTE'];
    if (event === 'CAN_COMMIT' && state === 'voting') return this.#enter('prepared', 'VOTE');
    if (event === 'CANNOT_COMMIT' && state === 'voting') return this.#enter('aborted', 'VOTE');
    if (event === 'COMMIT' && !hasNotVoted && state !== 'aborted')
      return this.#enter('committed', 'ACK');
    if (event === 'ABORT' && state !== 'committed') return this.#enter('aborted', 'ACK');
    if (event === 'INQUIRE' && state === 'committed') return ['COMMIT'];
    if (event === 'INQUIRE' && state !== 'prepared') return this.#enter('aborted', 'ABORT');
    return [];
  }

  #enter(state: Participant['state'], ...messages: string[]): readonly string[] {
    this.state = state;
    return messages;
  }
}
