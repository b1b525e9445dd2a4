import { setTimeout as sleep } from 'node:timers/promises';

const DELAY_MS_MAX = 10;

/**
 * Makes two calls in both sequential orders and then concurrently, and counts the wrong outcomes.
 * The second concurrent call starts after a delay that varies with the round.
 * Each call receives the result of `prepare`. `isWrong` also receives the calls' settled results.
 */
export async function countWrongOutcomes(
  name,
  { prepare, calls: [first, second], isWrong, rounds = 20 },
) {
  const schedules = {
    'in order': async (input) => [await settle(first(input)), await settle(second(input))],
    reversed: async (input) =>
      [await settle(second(input)), await settle(first(input))].toReversed(),
    concurrent: (input, delayMs) =>
      Promise.allSettled([first(input), sleep(delayMs).then(() => second(input))]),
  };
  for (const [schedule, run] of Object.entries(schedules)) {
    let count = 0;
    for (let round = 0; round < rounds; round++) {
      const input = await prepare();
      if (await isWrong(input, await run(input, round % DELAY_MS_MAX))) count++;
    }
    console.log(`${name}, ${schedule}: ${count} of ${rounds}`);
    if (count > 0) process.exitCode = 1;
  }
}

async function settle(promise) {
  const [result] = await Promise.allSettled([promise]);
  return result;
}
