/** Something that is wrong with a scenario, at its place in it. */
export interface Problem {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}
