// Fault kinds grouped by the name of their diagram color. Unlisted kinds use the color of link faults.

export const FAULT_COLOR_GROUPS = {
  partition: ['partition'],
  crash: [
    'crash',
    'tear',
    'power-loss',
    'silent-crash',
    'restart',
    'io-error',
    'damage',
    'wipe',
    'disk-full',
    'upgrade',
    'wrong-folder',
    'change-settings',
    'move',
  ],
  learn: ['reconfigure', 'transfer', 'second-start', 'diverge'],
  pause: ['pause', 'idle'],
} as const;
