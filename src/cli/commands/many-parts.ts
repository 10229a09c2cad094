/** `run --runs N --parts DIR`: computes blocks of runs and writes their summaries to files, for `merge`. */
import { type AnySystem, UserMistake } from '../../index.ts';
import { release } from '../../model/release.ts';
import { blockOf, blockSize, questionOf, type Slice, Total } from '../../statistics/index.ts';
import { codeFingerprint } from '../arguments/code-fingerprint.ts';
import { situationArguments } from '../arguments/run-situation.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import { openParts, type Parts } from '../files/part-files.ts';
import type { ExitCode, Io } from '../io.ts';
import { jsonDocument } from '../output/json-document.ts';
import { partsJson, partsText } from '../output/parts-output.ts';
import { withReportedVerdict } from '../output/run-verdict.ts';
import { exitOf } from '../output/words.ts';
import { makeSlices, type Part } from '../threads/run-pool.ts';
import { type ManyArguments, optionsOf, progressLine } from './many.ts';

/** Part `index` of `of`, counted from 1: `--shard 3/200`. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

const whole: Shard = { index: 1, of: 1 };
/** The number of runs between checks for Ctrl-C, and between progress updates. */
const sliceSize = 100;

export async function partsCommand(
  named: NamedSystem,
  system: AnySystem,
  given: ManyArguments & { readonly parts: string },
  io: Io,
): Promise<ExitCode> {
  const { json = false, shard = whole, workers = 1 } = given;
  const options = await optionsOf(given, io);
  const { question, properties } = questionOf(system, options);
  const parts = await openParts(
    given.parts,
    {
      release,
      typed: named.typed,
      ...(named.module === undefined ? {} : { module: named.module }),
      code: await codeFingerprint(named, io.cwd),
      options,
      question,
      properties,
      situation: situationArguments(given),
    },
    io,
  );
  const blocks = blocksOf(shard, question.asked);
  const present = new Set(await parts.present());
  const missing = blocks.filter((block) => !present.has(block));
  const line = progressLine(
    missing.reduce((sum, one) => sum + runsIn(one, question.asked), 0),
    json,
    io,
  );
  const finished = blockWriter(parts);
  try {
    const slices = missing.flatMap((block) => slicesIn(block, question.asked));
    await makeSlices(
      {
        system,
        typed: named.typed,
        options,
        workers,
        parts: slices,
        progress: async (slice) => {
          line.progress(slice);
          await finished(slice);
        },
      },
      io,
    );
  } finally {
    line.end();
  }
  const asked = blocks.reduce((sum, block) => sum + runsIn(block, question.asked), 0);
  const total = new Total({ ...question, asked }, properties);
  const there = new Set(await parts.present());
  for (const block of blocks) if (there.has(block)) total.add(await parts.read(block));
  const summary = withReportedVerdict(total.summary());
  const done = {
    shard,
    folder: given.parts,
    blocks: blocks.length,
    found: blocks.length - missing.length,
    made: missing.filter((block) => there.has(block)).length,
  };
  io.out(json ? jsonDocument(partsJson(summary, done)) : partsText(summary, done, io));
  return exitOf[summary.verdict];
}

/** Assigns blocks round-robin, so that shards differ by at most one block. */
function blocksOf({ index, of }: Shard, asked: number): readonly number[] {
  const count = Math.ceil(asked / blockSize);
  if (of > count)
    throw new UserMistake(
      `--shard ${index}/${of} divides ${asked} runs, which are ${count} blocks of ${blockSize}, into more parts than blocks; use at most ${count} shards`,
    );
  const blocks: number[] = [];
  for (let block = index - 1; block < count; block += of) blocks.push(block);
  return blocks;
}

function runsIn(block: number, asked: number): number {
  return Math.min(blockSize, asked - block * blockSize);
}

function slicesIn(block: number, asked: number): readonly Part[] {
  const runs = runsIn(block, asked);
  return Array.from({ length: Math.ceil(runs / sliceSize) }, (_, slice) => ({
    from: block * blockSize + slice * sliceSize + 1,
    count: Math.min(sliceSize, runs - slice * sliceSize),
  }));
}

/** Collects the slices of each block, and writes the block when they are complete. */
function blockWriter({ header, write }: Parts): (slice: Slice) => Promise<void> {
  const { question, properties } = header;
  const open = new Map<number, Slice[]>();
  return async (slice) => {
    const block = Math.floor(((slice.runs[0]?.index ?? 1) - 1) / blockSize);
    const slices = [...(open.get(block) ?? []), slice];
    open.set(block, slices);
    const runs = slices.reduce((sum, one) => sum + one.runs.length, 0);
    if (runs < runsIn(block, question.asked)) return;
    open.delete(block);
    await write(block, blockOf(slices, properties));
  };
}
