// The permissions of new files and directories. They hold stored values or secret keys, which other
// users of the machine must not read.

export const PRIVATE_FILE = 0o600;
export const PRIVATE_DIRECTORY = 0o700;
