/** The seven areas of the product, and the test files of each. A file can belong to several. */
interface Area {
  readonly folders: readonly string[];
  /** Matches the area's files in the folders that serve all areas. */
  readonly names: RegExp;
}

const mixedFolders = ['bench', 'bugs', 'calibration', 'cli', 'contract', 'examples'];

export const areas: Readonly<Record<string, Area>> = {
  engine: {
    folders: [
      'model',
      'simulator',
      'checker',
      'fuzzing',
      'histories',
      'statistics',
      'verify',
      'laws',
      'contract',
      'calibration',
    ],
    names: /mutants|checks|fault|workload|history|fuzz\.|stages|configurations|confirm|sweep/,
  },
  analyser: {
    folders: ['workflows', 'code', 'analysis', 'findings'],
    names: /workflow|xstate|code/,
  },
  interfaces: {
    folders: ['cli', 'reports', 'explorer', 'files', 'vitest', 'examples', 'structure'],
    names: /traces/,
  },
  orchestration: {
    folders: ['patterns', 'designs', 'real-services'],
    names: /orchestrat|order|saga|composition|polic|services|design|cookbook|incident|mutants/,
  },
  protocols: {
    folders: ['protocols', 'implementations', 'bugs'],
    names: /commit|paxos|raft|consensus|replicated|primary-backup|protocol/,
  },
  course: { folders: ['studies', 'reports', 'labs', 'notebooks'], names: /lab\.|compare|study/ },
  alerts: { folders: ['monitoring', 'alerts'], names: /alert|incident/ },
};

/** The areas of a file such as `test/cli/alerts.integration.test.ts`. */
export function areasOf(file: string): string[] {
  const [, folder = '', ...rest] = file.split('/');
  const name = mixedFolders.includes(folder) ? rest.join('/') : '';
  return Object.entries(areas)
    .filter(([, { folders, names }]) => folders.includes(folder) || names.test(name))
    .map(([area]) => area);
}
