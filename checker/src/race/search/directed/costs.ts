/** Work of a lower rank runs first. These are the amounts by which each property raises the rank. */
export const COSTS = {
  preemption: 1,
  /** The first call writes nothing after it has read data that the other call changes. */
  unsuspicious: 1,
  otherMethod: 0.2,
  /** The other call makes the first one fail if it runs earlier, so a check may be outdated. */
  invalidation: -0.15,
  /** One call repeats the setup of the other, so it may have no effect left. */
  repeatedSetup: 0.1,
  rejection: 0.7,
  otherArguments: 0.4,
  otherSetup: 0.9,
  setupCall: 0.01,
  enumeration: 0.7,
  heldResponse: 0.8,
  thirdClient: 1,
  /** Only one of the calls is known to use memory, and their requests do not conflict. */
  unrelated: 0.8,
  secondCall: 0.3,
  /** The second call in a pause neither restores the setup of the paused call nor needs the first. */
  unrelatedCall: 0.6,
  laterPause: 0.3,
  retry: 0.3,
  /** The first requests of a handler tend to read only settings. */
  earlierRequest: 0.03,
  /** It applies for each doubling of a pair's runs, so that no pair takes the whole budget. */
  runs: 0.25,
  /** It applies for each doubling of a pair's failed runs, most of which repeat a finding. */
  failures: 0.3,
} as const;
