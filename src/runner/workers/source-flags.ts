/** Returns the Node flags needed to run linlab from its TypeScript sources. */
export function sourceFlags(): string[] {
  return ['--import', import.meta.resolve('tsx'), '-C', '@linlab/source'];
}
