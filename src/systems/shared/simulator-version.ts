// The version of the hosts that linlab simulates: servers, objects and Maelstrom nodes.

/**
 * Trace hashes are comparable only within one version. Raise it with every change that gives a scenario
 * another trace.
 */
export const SIMULATOR_VERSION = 3;
