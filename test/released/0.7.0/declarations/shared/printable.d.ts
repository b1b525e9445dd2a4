declare function printable(text: string): string;
export { printable };
