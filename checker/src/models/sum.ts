/** Adds an amount to a total. Throws past 2^53, where rounding could change a verdict. */
export function checkedSum(total: number, amount: number): number {
  const sum = total + amount;
  if (Number.isFinite(sum) && Math.abs(sum) > Number.MAX_SAFE_INTEGER)
    throw new RangeError(
      `${total} + ${amount} reaches 2^53 and may be rounded. Use smaller amounts, or a model with bigint state.`,
    );
  return sum;
}
