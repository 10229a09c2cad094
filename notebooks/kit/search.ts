/** Searches the sections of the site's pages, and cuts an excerpt from each result. */
import MiniSearch from 'minisearch';

/**
 * The kinds of page. Results are listed by `tier`; within a tier, `weight` favours the pages that explain a subject over
 * those that only mention it.
 */
export const kinds = {
  Lesson: { tier: 0, weight: 2 },
  Tutorial: { tier: 0, weight: 2 },
  Guide: { tier: 0, weight: 1 },
  Lab: { tier: 0, weight: 1 },
  Reference: { tier: 0, weight: 1 },
  Protocol: { tier: 0, weight: 0.8 },
  API: { tier: 1, weight: 1 },
  Internals: { tier: 2, weight: 1 },
} as const;

export interface Section {
  readonly kind: keyof typeof kinds;
  readonly url: string;
  /** The title of the page. */
  readonly title: string;
  /** Empty for the top of a page. */
  readonly heading: string;
  readonly text: string;
  /** The emphasised words of the text, which is where a page defines its terms. */
  readonly terms: string;
}

export interface Result extends Section {
  /** Plain and matching parts in turn, starting with a plain one. */
  readonly excerpt: readonly string[];
}

/** Sections with these headings only point to other pages. */
const pointers = new Set(['Papers', 'Documentation']);

/** Removes common English endings, so that "compensation" finds "compensates". */
const stem = (word: string): string =>
  word.toLowerCase().replace(/(?<=\p{L}{3})(?:(?<![su])s|i?es|ions?|ings?|i?ed|e|y)$/u, '');

const wordPattern = /[\p{L}\p{N}]+/gu;
const abbreviations = new Map([
  ['2pc', ['two', 'phase', 'commit']],
  ['3pc', ['three', 'phase', 'commit']],
]);
const wordsOf = (text: string): string[] =>
  (text.match(wordPattern) ?? []).flatMap((word) => abbreviations.get(word.toLowerCase()) ?? word);
const phraseOf = (text: string): string => ` ${wordsOf(text).map(stem).join(' ')}`;

/** Returns a function that finds the best section of each page. */
export function createSearch(sections: readonly Section[]): (query: string) => readonly Result[] {
  const index = new MiniSearch({
    fields: ['title', 'heading', 'terms', 'text'],
    tokenize: wordsOf,
    processTerm: stem,
    searchOptions: {
      boost: { title: 2, heading: 2, terms: 1.5 },
      combineWith: 'AND',
      prefix: true,
    },
  });
  index.addAll(sections.map((section, id) => ({ ...section, id })));
  return (query) => {
    const exact = index.search(query);
    const found = exact.length > 0 ? exact : index.search(query, { fuzzy: 0.2 });
    // Someone who types a name such as `defineSystem` wants that export, even if its page lacks the other words.
    const words = wordsOf(query.toLowerCase());
    const isName = ({ kind, title }: Section): boolean =>
      kind === 'API' && /.[A-Z]/.test(title) && words.includes(title.toLowerCase());
    const named = index.search(query, {
      combineWith: 'OR',
      filter: ({ id }) => isName(sections[id] as Section),
    });
    const hits = [...named, ...found];
    const phrase = phraseOf(query);
    const ranked = hits.map(({ id, score, terms }) => {
      const section = sections[id] as Section;
      const { kind, title, heading, text } = section;
      const hasPhrase =
        wordsOf(query).length > 1 &&
        [title, heading, text].some((field) => phraseOf(field).includes(phrase));
      const { tier, weight } = kinds[kind];
      return {
        section,
        terms,
        tier: isName(section) ? -1 : tier,
        score: score * weight * (hasPhrase ? 3 : 1) * (pointers.has(heading) ? 0.2 : 1),
      };
    });
    const pages = new Map<string, (typeof ranked)[number]>();
    for (const hit of ranked.sort((a, b) => b.score - a.score)) {
      const page = hit.section.url.replace(/#.*/, '');
      const best = pages.get(page);
      // A page on which several sections match is more likely to be about the subject.
      if (best === undefined) pages.set(page, hit);
      else best.score += hit.score / 4;
    }
    return [...pages.values()]
      .sort((a, b) => a.tier - b.tier || b.score - a.score)
      .map(({ section, terms }) => ({ ...section, excerpt: excerptOf(section.text, terms) }));
  };
}

const wordsBefore = 8;
const excerptWords = 34;

/** The part of the text around the place where most of the terms stand together. */
function excerptOf(text: string, terms: readonly string[]): readonly string[] {
  const words = [...text.matchAll(wordPattern)];
  const matches = words.map(([word]) => terms.indexOf(stem(wordsOf(word)[0] ?? word)));
  const termsAt = matches.map((match, at) =>
    match < 0 ? 0 : new Set(matches.slice(at, at + 4).filter((term) => term >= 0)).size,
  );
  const best = termsAt.indexOf(Math.max(...termsAt));
  const first = Math.max(0, Math.min(best - wordsBefore, words.length - excerptWords));
  const end = words[first + excerptWords]?.index;
  const parts: string[] = [];
  let position = first === 0 ? 0 : (words[first]?.index ?? 0);
  for (const [at, { 0: word, index }] of words.entries()) {
    if (at < first || at >= first + excerptWords || matches[at] === -1) continue;
    parts.push(text.slice(position, index), word);
    position = index + word.length;
  }
  parts.push(`${text.slice(position, end)}${end === undefined ? '' : '…'}`);
  return first === 0 ? parts : parts.with(0, `… ${parts[0]}`);
}
