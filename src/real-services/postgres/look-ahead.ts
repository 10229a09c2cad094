/**
 * Finds when the clock alone changes the result of a condition. The committed rows are fixed until
 * the next commit, so the query can be evaluated at later times now, and no run has to poll it.
 */
import { timestampAt } from './catalog.ts';
import { sqlString } from './sql-tokens.ts';

const [firstSampleMs, hourMs, yearMs] = [100, 3_600_000, 365 * 86_400_000];

/** A value that changes so soon, and again before the next sample, counts as always changing. */
const maxTickMs = 1000;

/** The sampled times after a commit. A change that is undone between two of them is not seen. */
const samplesMs: number[] = [];
for (let ms = firstSampleMs; ms < 2 * yearMs;) {
  samplesMs.push(ms);
  ms += ms < 25 * hourMs ? Math.min(Math.ceil(ms / 5), hourMs) : ms;
}

/**
 * Statements that select the ms from `now` to the next change of `value`, or '' if there is none.
 * They bisect the first interval between two samples in which it changes. A value that always
 * changes, such as an age, is due only at the samples.
 */
export function nextChangeSql(value: string, now: number, committedAt: number): string {
  const offsets = samplesMs.map((ms) => Math.round(committedAt + ms - now)).filter((ms) => ms > 0);
  // A cached plan has a constant in place of a literal such as 'now'.
  const hasLiteral = /'[^']*\b(now|today|tomorrow|yesterday)\b(?!\s*\()/i.test(value);
  const evaluate = (offset: string, target: string): string => `
    _time := to_json(_start + (${offset}) * interval '1 ms') #>> '{}';
    perform real_set_config('counterpoint.transaction_time', _time, true),
      real_set_config('counterpoint.statement_time', _time, true),
      real_set_config('counterpoint.last_reading', '-infinity', true);
    begin
      ${hasLiteral ? `execute ${sqlString(value)} into ${target}` : `${target} := (${value})`};
    exception
      when lock_not_available then raise;
      when others then ${target} := 'error';
    end;`;
  const block = `#variable_conflict use_column
    declare _start timestamptz := '${timestampAt(now)}'; _time text; _first text; _value text;
      _low bigint := 0; _high bigint; _sample bigint;
    begin
      ${evaluate('0', '_first')}
      foreach _sample in array '{${offsets}}'::bigint[] loop
        ${evaluate('_sample', '_value')}
        if _value <> _first then _high := _sample; exit; end if;
        _low := _sample;
      end loop;
      while _high - _low > 1 loop
        ${evaluate('(_low + _high) / 2', '_value')}
        if _value = _first then _low := (_low + _high) / 2; else _high := (_low + _high) / 2; end if;
      end loop;
      if _high is not null then
        ${evaluate('_high', '_first')}
        ${evaluate('_sample', '_value')}
        if _value <> _first and _high <= ${maxTickMs} then _high := _sample; end if;
      end if;
      perform real_set_config('counterpoint.next_change', coalesce(_high::text, ''), true);
    end`;
  return `do ${sqlString(block)}; select current_setting('counterpoint.next_change')`;
}
