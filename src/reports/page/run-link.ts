/**
 * Encodes a run as a URL fragment: the compressed run file without its system's name. Works in Node and in browsers.
 */
import { type RunFile, UserError } from '../../model/index.ts';
import { exactJson, withExactData } from '../../model/relation/exact-json.ts';

/** The maximum decompressed size of a link: enough for tens of thousands of decisions. */
const maxBytes = 5_000_000;

type LinkedRun = Omit<RunFile, 'header'> & {
  readonly header: Omit<RunFile['header'], 'system' | 'module'>;
};

/** Serialises a run file for a link, before compression. The system's name and module hash are omitted. */
export function serializeForLink({ header, decisions, footer }: RunFile): string {
  const { system: _, module: _module, ...rest } = header;
  const linked: LinkedRun = { header: rest, decisions, footer };
  return exactJson(linked);
}

/** The URL fragment for the run. */
export async function linkOf(file: RunFile): Promise<string> {
  const packed = new Blob([serializeForLink(file)])
    .stream()
    .pipeThrough(new CompressionStream('deflate-raw'));
  let bytes = '';
  for await (const chunk of packed as AsyncIterable<Uint8Array>)
    for (const byte of chunk) bytes += String.fromCharCode(byte);
  return btoa(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** The fields of a URL fragment that opens the run at a step. Without `step`, a link opens at its end. */
export async function fragmentOf(file: RunFile, step = file.decisions.length): Promise<string> {
  return `run=${await linkOf(file)}${step < file.decisions.length ? `&step=${step}` : ''}`;
}

/** Decodes a link into a run of the named system. Throws a {@link UserError} if the link is invalid. */
export async function linkedRun(text: string, system: string): Promise<RunFile> {
  const { header, ...rest } = withExactData<LinkedRun>(JSON.parse(await unpack(text)), 'the link');
  return { header: { ...header, system }, ...rest };
}

async function unpack(text: string): Promise<string> {
  const decoder = new TextDecoder();
  let [json, size] = ['', 0];
  try {
    const bytes = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
    const packed = new Blob([Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))]);
    const stream = packed.stream().pipeThrough(new DecompressionStream('deflate-raw'));
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      size += chunk.length;
      if (size > maxBytes) break;
      json += decoder.decode(chunk, { stream: true });
    }
  } catch {
    throw new UserError(
      'the link is damaged: copy it whole, from # to its end',
      'invalid-run-file',
    );
  }
  if (size > maxBytes)
    throw new UserError(
      `the link holds more than ${maxBytes / 1_000_000} MB; open the run file instead`,
      'invalid-run-file',
    );
  return json;
}
