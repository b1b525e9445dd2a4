// Builds the shared library that a simulated PostgreSQL server preloads, so that users need no compiler.
// Its functions replace those of libc, and share a file with linlab as their standard input.
//
//   int gettimeofday(struct timeval *now, void *zone) { return pread(0, now, 16, 32) - 16; }
//   int setitimer(int which, const struct itimerval *value, struct itimerval *old) {
//     return pwrite(0, value, 32, 32 * getpid()) - 32;
//   }
//   void exit(int status) { _exit(status); }
//
// PostgreSQL has finished its own cleanup when it calls `exit`. The destructors of its libraries would
// only copy the pages that the session shares with the server.

const FUNCTIONS = ['gettimeofday', 'setitimer', 'exit'] as const;

interface Target {
  /** The `e_machine` of the ELF header. */
  readonly machine: number;
  /** The instructions of each function, in hexadecimal. */
  readonly code: Readonly<Record<(typeof FUNCTIONS)[number], readonly string[]>>;
}

const X64: Target['code'] = {
  gettimeofday: [
    '4889fe', // mov rsi, rdi
    '31ff', // xor edi, edi
    'ba10000000', // mov edx, 16
    '41ba20000000', // mov r10d, 32
    'b811000000', // mov eax, SYS_pread64
    '0f05', // syscall
    '83e810', // sub eax, 16
    'c3', // ret
  ],
  setitimer: [
    'b827000000', // mov eax, SYS_getpid
    '0f05', // syscall
    '48c1e005', // shl rax, 5
    '4989c2', // mov r10, rax
    '31ff', // xor edi, edi
    'ba20000000', // mov edx, 32
    'b812000000', // mov eax, SYS_pwrite64
    '0f05', // syscall
    '83e820', // sub eax, 32
    'c3', // ret
  ],
  exit: [
    'b8e7000000', // mov eax, SYS_exit_group
    '0f05', // syscall
  ],
};

const ARM64: Target['code'] = {
  gettimeofday: [
    'e10300aa', // mov x1, x0
    '000080d2', // mov x0, 0
    '020280d2', // mov x2, 16
    '030480d2', // mov x3, 32
    '680880d2', // mov x8, SYS_pread64
    '010000d4', // svc 0
    '004000d1', // sub x0, x0, 16
    'c0035fd6', // ret
  ],
  setitimer: [
    '881580d2', // mov x8, SYS_getpid
    '010000d4', // svc 0
    '03e87bd3', // lsl x3, x0, 5
    '000080d2', // mov x0, 0
    '020480d2', // mov x2, 32
    '880880d2', // mov x8, SYS_pwrite64
    '010000d4', // svc 0
    '008000d1', // sub x0, x0, 32
    'c0035fd6', // ret
  ],
  exit: [
    'c80b80d2', // mov x8, SYS_exit_group
    '010000d4', // svc 0
  ],
};

const TARGETS: Readonly<Record<string, Target>> = {
  x64: { machine: 62, code: X64 },
  arm64: { machine: 183, code: ARM64 },
};

/** The offset of each part in the file. */
const AT = {
  segments: 0x40,
  dynamic: 0x180,
  hash: 0x200,
  symbols: 0x240,
  names: 0x300,
  code: 0x400,
  end: 0x500,
} as const;

/** The largest page size of both targets. */
const PAGE_BYTES = 0x1_0000;
const SYMBOL_BYTES = 24;
/** The space for the name of each function, and for its code. */
const SLOT_BYTES = 0x40;

// These constants have the names and values of <elf.h>.
const ET_DYN = 3;
const PT = { LOAD: 1, DYNAMIC: 2, GNU_STACK: 0x6474_e551 } as const;
const PF = { RX: 5, RW: 6 } as const;
const DT = { HASH: 4, STRTAB: 5, SYMTAB: 6, STRSZ: 10, SYMENT: 11 } as const;
const GLOBAL_FUNCTION = 0x12;

/** Encodes little-endian integers of `size` bytes each. */
function integers(size: number, ...values: number[]): Buffer {
  const bytes = Buffer.alloc(size * values.length);
  for (const [nth, value] of values.entries())
    bytes.writeUIntLE(value, nth * size, Math.min(size, 4));
  return bytes;
}

const header = (machine: number, segmentCount: number): Buffer[] => [
  // The file is for 64 bits and little-endian.
  Buffer.from('\x7fELF\x02\x01\x01'.padEnd(16, '\0')),
  integers(2, ET_DYN, machine),
  // The version, the entry point, the offsets of the segments and the sections, and the flags.
  ...[integers(4, 1), integers(8, 0, AT.segments, 0), integers(4, 0)],
  // The sizes of this header and of a segment's. There are no sections.
  integers(2, 64, 56, segmentCount, 0, 0, 0),
];

function segment(type: number, flags: number, address: number, size: number): Buffer {
  const offset = address % PAGE_BYTES;
  const alignment = type === PT.LOAD ? PAGE_BYTES : 8;
  const place = integers(8, offset, address, address, size, size, alignment);
  return Buffer.concat([integers(4, type, flags), place]);
}

/** Returns the ELF file for a value of `process.arch`. Throws if that processor is not supported. */
export function buildLibrary(arch: string): Buffer {
  const target = TARGETS[arch];
  if (target === undefined) throw new Error(`there is no library for ${arch}`);
  const segments = [
    segment(PT.LOAD, PF.RX, 0, AT.end),
    // The loader writes to the dynamic section, so the file is mapped a second time.
    segment(PT.LOAD, PF.RW, PAGE_BYTES, AT.end),
    segment(PT.DYNAMIC, PF.RW, PAGE_BYTES + AT.dynamic, AT.hash - AT.dynamic),
    segment(PT.GNU_STACK, PF.RW, 0, 0),
  ];
  const dynamic = [
    integers(8, DT.HASH, AT.hash),
    integers(8, DT.SYMTAB, AT.symbols, DT.SYMENT, SYMBOL_BYTES),
    integers(8, DT.STRTAB, AT.names, DT.STRSZ, AT.code - AT.names),
  ];
  const file = Buffer.alloc(AT.end);
  const put = (offset: number, ...parts: Buffer[]): void => file.set(Buffer.concat(parts), offset);
  put(0, ...header(target.machine, segments.length), ...segments);
  put(AT.dynamic, ...dynamic);
  // The hash table has one bucket, whose chain leads from the last symbol to the reserved symbol 0.
  const { length } = FUNCTIONS;
  put(AT.hash, integers(4, 1, length + 1, length, 0, ...FUNCTIONS.keys()));
  for (const [index, name] of FUNCTIONS.entries()) {
    const number = index + 1;
    const slot = number * SLOT_BYTES;
    const code = Buffer.from(target.code[name].join(''), 'hex');
    put(AT.names + slot, Buffer.from(name));
    put(AT.code + slot, code);
    // A symbol has a name, a kind, a section that only must not be 0, an address and a size.
    const place = integers(8, AT.code + slot, code.length);
    put(
      AT.symbols + number * SYMBOL_BYTES,
      integers(4, slot),
      integers(2, GLOBAL_FUNCTION, 1),
      place,
    );
  }
  return file;
}
