/** The JSON that the Java class `io.quorate.playground.Session` returns. */

export type View = 'raft' | 'transactions' | 'resilience';

export type Command = [name: 'story' | 'run' | 'act' | 'advance' | 'step' | 'back' | 'seek', first?: string, second?: string];

export interface Frame<State> {
  seed: number;
  /** The actions up to the position, as a link has them. */
  run: string;
  position: number;
  length: number;
  /** Whether the reader has changed the story or run that was opened. */
  edited: boolean;
  /** Whether the run has reached its limit. */
  full: boolean;
  /** Whether further ticks would change nothing. */
  idle: boolean;
  stages: { id: string; end: number }[];
  state: State;
}

export interface LinkError {
  field: string;
  value: string;
  rule: 'integer' | 'one-of' | 'characters' | 'steps';
  bound: string;
}

export type Reply<State> = Frame<State> | { error: LinkError };

/** Returns the stage that the latest step belongs to; -1 before the first step. */
export function stageOf({ position, stages }: Frame<unknown>): number {
  return position === 0 ? -1 : stages.findIndex(({ end }) => end >= position);
}
