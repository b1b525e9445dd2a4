// The neighbor lists that the broadcast workload offers to the nodes, in Maelstrom's order.

/** Returns the indexes of a node's neighbors. Indexes outside the cluster are ignored. */
type Neighbors = (node: number, size: number) => readonly number[];

const tree =
  (branches: number): Neighbors =>
  (node) => [
    Math.floor((node - 1) / branches),
    ...Array.from({ length: branches }, (_, child) => node * branches + child + 1),
  ];

export const TOPOLOGIES = {
  grid(node, size) {
    const side = Math.ceil(Math.sqrt(size));
    const column = node % side;
    return [
      node + side,
      node - side,
      column < side - 1 ? node + 1 : -1,
      column > 0 ? node - 1 : -1,
    ];
  },
  line: (node) => [node - 1, node + 1],
  total: (node, size) => [...Array(size).keys()].filter((other) => other !== node),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
} as const satisfies Record<string, Neighbors>;

export type TopologyName = keyof typeof TOPOLOGIES;

export const topologyOf = (
  name: TopologyName,
  nodes: readonly string[],
): Readonly<Record<string, readonly string[]>> =>
  Object.fromEntries(
    nodes.map((node, index) => [
      node,
      TOPOLOGIES[name](index, nodes.length).flatMap((neighbor) => nodes[neighbor] ?? []),
    ]),
  );
