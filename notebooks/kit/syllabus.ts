/** The order of the course: its parts, lessons and labs, for the sidebar and the home page. */
import type { PageGroup } from '../../src/reports/page/frame.ts';
import { titleOf } from './cells.ts';
import { labNames, labPage, lessonNames, textOf } from './course.ts';

export interface Unit {
  readonly number: number;
  readonly title: string;
  readonly href: string;
}

const parts: readonly (readonly [title: string, first: number, last: number])[] = [
  ['Coordination', 1, 6],
  ['Orchestration', 7, 11],
  ['Your own system', 12, 99],
];

/** The lessons of each part. */
export function lessonsByPart(): ReadonlyMap<string, readonly Unit[]> {
  const lessons = lessonNames().map((name) => ({
    number: Number.parseInt(name, 10),
    title: titleOf(textOf(`notebooks/${name}.md`)),
    href: `${name}.html`,
  }));
  return new Map(
    parts.map(([title, first, last]) => [
      title,
      lessons.filter(({ number }) => number >= first && number <= last),
    ]),
  );
}

export function labs(): readonly Unit[] {
  return labNames().map((lab) => {
    const subject = titleOf(textOf(`labs/${lab}/README.md`)).replace(/^Lab \d+: /, '');
    return {
      number: Number.parseInt(lab, 10),
      title: subject.charAt(0).toUpperCase() + subject.slice(1),
      href: `${labPage(lab)}.html`,
    };
  });
}

const linkOf = ({ number, title, href }: Unit) => ({ text: `${number}. ${title}`, href });

export const lessonGroups = (): readonly PageGroup[] =>
  [...lessonsByPart()].map(([title, lessons]) => ({ title, pages: lessons.map(linkOf) }));

export const labGroups = (): readonly PageGroup[] => [
  { title: 'Labs', pages: [{ text: 'Overview', href: 'labs.html' }, ...labs().map(linkOf)] },
];
