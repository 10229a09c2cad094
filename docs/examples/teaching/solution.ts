// A submission that gets all points.
export const forwards = (own: number, candidate: number) => candidate > own;
