/** The placeholder used in commands when a system's name is known but its module path is not. */
export const MODULE_PLACEHOLDER = 'FILE.ts';
