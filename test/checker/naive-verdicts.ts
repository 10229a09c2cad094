/** Verdicts on a graph of states by brute force, for each kind of property. */
export interface Graph {
  readonly values: readonly Readonly<Record<string, string>>[];
  readonly edges: readonly Edge[];
  readonly fairness: Fairness;
}

type Fairness = Readonly<Record<string, 'weak' | 'strong' | undefined>>;

/** The violated properties among those with goals and triggers. */
export function naiveVerdicts(
  { values, edges, fairness }: Graph,
  isGoal: (values: Readonly<Record<string, string>>) => boolean,
  isTrigger: (values: Readonly<Record<string, string>>) => boolean,
) {
  const all = values.map((_, state) => state);
  const goals = new Set(all.filter((state) => isGoal(values[state] ?? {})));
  const avoiding = fairStates(edges, fairness, new Set(all.filter((state) => !goals.has(state))));
  return {
    invariant: goals.size > 0,
    transition: edges.some(({ from, to }) => goals.has(from) && !goals.has(to)),
    reachable: goals.size === 0,
    alwaysPossible: backwardReachable(edges, goals, new Set(all)).size < all.length,
    eventually: avoiding.has(0),
    leadsTo: all.some((state) => isTrigger(values[state] ?? {}) && avoiding.has(state)),
    infinitelyOften: avoiding.size > 0,
  };
}

/**
 * The states from which a fair execution stays in a region forever, by brute force: guess which strong
 * classes are possible only finitely often, then nested fixpoints (Emerson and Lei 1986).
 */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /** The other fairness classes that this step discharges: the timers that it cancels or restarts. */
  readonly ends?: readonly string[];
}

function fairStates(
  edges: readonly Edge[],
  fairness: Fairness,
  region: ReadonlySet<number>,
): Set<number> {
  const labelsOf = new Map<number, Set<string>>();
  for (const { from, label } of edges)
    labelsOf.set(from, (labelsOf.get(from) ?? new Set()).add(label));
  const isEnabled = (state: number, label: string): boolean =>
    labelsOf.get(state)?.has(label) === true;
  const declared = Object.keys(fairness).filter((label) => fairness[label] !== undefined);
  const strong = declared.filter((label) => fairness[label] === 'strong');
  const fair = new Set<number>();
  for (let mask = 0; mask < 2 ** strong.length; mask++) {
    const disabled = strong.filter((_, bit) => (mask >> bit) & 1);
    const inside = [...region].filter((s) => !disabled.some((label) => isEnabled(s, label)));
    const obligations = declared.filter((label) => !disabled.includes(label));
    for (const state of fairFixpoint(edges, isEnabled, new Set(inside), obligations, fairness))
      fair.add(state);
  }
  const regionEdges = edges.filter(({ from }) => region.has(from));
  return backwardReachable(regionEdges, fair, region);
}

/** The greatest set of states in which every fair class is infinitely often taken or disabled. */
function fairFixpoint(
  edges: readonly Edge[],
  isEnabled: (state: number, label: string) => boolean,
  inside: ReadonlySet<number>,
  obligations: readonly string[],
  fairness: Fairness,
): ReadonlySet<number> {
  let z = inside;
  for (;;) {
    const steps = edges.filter(({ from, to }) => z.has(from) && z.has(to));
    let next = z;
    for (const label of obligations) {
      // Whether a strong class stays disabled is guessed; a weak one only needs to be disabled infinitely often.
      const discharged = new Set(
        fairness[label] === 'weak' ? [...z].filter((state) => !isEnabled(state, label)) : [],
      );
      for (const step of steps)
        if (step.label === label || step.ends?.includes(label) === true) discharged.add(step.from);
      const reaching = backwardReachable(steps, discharged, z);
      next = new Set([...next].filter((state) => reaching.has(state)));
    }
    if (next.size === z.size) return z;
    z = next;
  }
}

function backwardReachable(
  edges: readonly Edge[],
  goals: ReadonlySet<number>,
  region: ReadonlySet<number>,
): Set<number> {
  const reached = new Set(goals);
  for (let hasGrown = true; hasGrown; ) {
    hasGrown = false;
    for (const { from, to } of edges)
      if (region.has(from) && reached.has(to) && !reached.has(from)) {
        reached.add(from);
        hasGrown = true;
      }
  }
  return reached;
}
