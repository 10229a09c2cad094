/** The front page of the report: the protocol table, the findings of all studies, and links to their pages. */
import {
  type Block,
  code,
  type Document,
  dataFile,
  details,
  figure,
  heading,
  link,
  list,
  paragraph,
  type Text,
  table,
  withTone,
} from '../../reports/page/document.ts';
import { markdownFiles } from '../../reports/page/markdown.ts';
import { commandLine } from '../../reports/page/study-page.ts';
import type { ComparisonData } from '../comparison.ts';
import { describeDeployment } from '../protocols/deployment.ts';
import type { RowLinks } from '../protocols/protocol-links.ts';
import { commitVersusConsensus } from '../protocols/protocol-study.ts';
import { methodNotes, protocolTable } from '../protocols/protocol-table.ts';
import { evidenceBlocks } from './evidence.ts';
import { type PageEntry, pageIndex } from './page-index.ts';
import { findingsOf, type Topic, topics } from './topics.ts';

export interface FrontPageData {
  readonly data: ComparisonData;
  /** The runs behind the protocol table, if explorer pages are written. */
  readonly links: readonly RowLinks[] | undefined;
  /** The pages that are written next to this one. */
  readonly files: readonly string[];
  /** Whether the studies are still running, after which this page is written again. */
  readonly isEarly: boolean;
  /** The systems whose explorer pages are written next to this one. */
  readonly explored: readonly string[];
  /** The flag that the report was made with, if any. */
  readonly flag?: '--quick' | '--full' | undefined;
}

const title = 'Which protocol should I use?';

const advice: readonly (readonly [need: string, choice: string])[] = [
  ['Replicas of the same data', 'Raft or Multi-Paxos. Both stay available while a majority is up.'],
  [
    'One transaction across databases',
    'two-phase commit if it may block until the coordinator restarts; otherwise Paxos Commit, or a replicated coordinator. Three-phase commit is safe only without partitions.',
  ],
  [
    'Services that cannot hold locks or prepare',
    'a saga, if you can write compensations and tolerate dirty reads.',
  ],
];

export async function frontPage(page: FrontPageData): Promise<Document> {
  const { data, isEarly, flag } = page;
  const findings: Block[] = [];
  for (const topic of topics) findings.push(...(await topicBlocks(topic, page)));
  const flags = flag === undefined ? '' : ` ${flag}`;
  return {
    title,
    blocks: [
      ...overviewBlocks(page),
      ...(isEarly
        ? [paragraph('The studies are still running. Reload this page in a minute.', 'equal')]
        : [...findings, ...evidenceBlocks(data), ...indexBlocks(page)]),
    ],
    footer: [
      ['Written by ', commandLine(`compare --out report${flags}`), ', which ', code('npm start')],
      ' runs. Everything is simulated on your machine, except the recorded etcd measurements. The same command ' +
        'reproduces the report byte for byte.',
      flag === '--quick' ? ' Without --quick, the findings of the other studies appear too.' : '',
      isEarly
        ? ''
        : [
            ' The findings as Markdown: ',
            findingsFile(data),
            '. All data: ',
            link('data.json', 'data.json'),
            '.',
          ],
    ],
  };
}

function overviewBlocks({ data: { protocols, claims }, links }: FrontPageData): Block[] {
  if (protocols === undefined) return [];
  return [
    paragraph(commitVersusConsensus, 'lead'),
    figure(
      [protocolTable(protocols, { runs: links, hasChecks: claims.length > 0 })],
      [
        `Simulated with ${describeDeployment(protocols.deployment)}. `,
        links === undefined
          ? ''
          : 'Each cell opens the run behind it. Each name opens a live cluster, in which you can crash nodes and cut links. ',
        ['For your own deployment: ', commandLine('compare deployment --set nodes=5 fsyncMs=1')],
        ['. Data: ', dataFile('protocols.json', protocols), '.'],
      ],
    ),
    list(advice.map(([need, choice]) => [withTone('neutral', `${need}:`), ` ${choice}`])),
    details('How each column is measured', methodNotes(protocols)),
  ];
}

async function topicBlocks(topic: Topic, page: FrontPageData): Promise<readonly Block[]> {
  const { data, explored, files } = page;
  const finding = topic.finding(data);
  if (finding === undefined) return [];
  const picture = await topic.picture?.(data, explored);
  const name = topic.dataName ?? topic.file.replace('.html', '.json');
  const caption: Text = [
    topic.legend === undefined ? '' : `${topic.legend} `,
    [`${finding.basis}. Repeat it: `, commandLine(finding.command)],
    ['. Data: ', dataFile(name, topic.data(data)), '.'],
  ];
  const entry = pageIndex.find(({ file }) => file === topic.file);
  return [
    heading(finding.title),
    paragraph([finding.says, entry === undefined ? '' : [' More: ', pageLink(entry, files), '.']]),
    picture === undefined ? paragraph(caption, 'note') : figure([picture], caption),
  ];
}

/** A link to the page if it was written; otherwise the command that generates it. */
function pageLink({ file, title: name, command }: PageEntry, files: readonly string[]): Text {
  return file !== undefined && files.includes(file) ? link(file, name) : commandLine(command);
}

function indexBlocks({ files }: FrontPageData): readonly Block[] {
  return [
    heading('All studies'),
    table('All pages', pageIndex, [
      { head: 'question', cell: ({ question }) => question },
      {
        head: 'page',
        cell: ({ file, title: name }) =>
          file !== undefined && files.includes(file) ? link(file, name) : name,
      },
      { head: 'made by', cell: ({ command }) => commandLine(command) },
    ]),
    paragraph([
      ['To model your own system, start with ', commandLine('init'), '. '],
      ['For the lessons and labs on these protocols, run ', commandLine('site'), '.'],
    ]),
  ];
}

/** The findings without pictures, to paste into a document. */
function findingsFile(data: ComparisonData): Text {
  const blocks = findingsOf(data).flatMap(({ title: name, says, basis, command }) => [
    heading(name),
    paragraph(says),
    paragraph([`${basis}. `, commandLine(command)]),
  ]);
  const [file] = markdownFiles('findings', {
    title: 'Findings',
    blocks: [...blocks, ...evidenceBlocks(data)],
    footer: 'Written by Counterpoint.',
  });
  return { kind: 'download', name: 'findings.md', content: file?.text ?? '' };
}
