type Scalar = string | number | boolean;
export type { Scalar };
