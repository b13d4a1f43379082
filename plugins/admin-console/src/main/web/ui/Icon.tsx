// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

const PATHS = {
  overview: "M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z",
  topics: "M12 3 3 8l9 5 9-5zM3 12.5l9 5 9-5M3 17l9 5 9-5",
  clients: "M3 5h18v11H3zM8 20h8M12 16v4",
  sessions: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 7v5l3 3",
  attention: "M12 4l9 16H3zM12 10v4M12 17v.5",
  groups: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
  queues: "M4 7v10M9 7v10M14 7v10M18 9l3 3-3 3",
  exchanges: "M3 12h6M9 12l6-7h6M9 12h12M9 12l6 7h6",
  retained: "M6 3h12v18l-6-5-6 5z",
  delayed: "M6 3h12M6 21h12M7 3v4l10 10v4M17 3v4L7 17v4",
  schemas: "M9 4C5 4 9 12 4 12c5 0 1 8 5 8M15 4c4 0 0 8 5 8-5 0-1 8-5 8",
  transactions: "M9 4H5v16h4M15 4h4v16h-4M9 12l2 2 4-4",
  nodes: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
  storage: "M3 14l3-9h12l3 9v5H3zM3 14h18M17 16.5h.01",
  tenants: "M4 21V4h10v17M14 10h6v11M2 21h20M8 9h2M8 14h2",
  connectors: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  queries: "M3 5h18l-7 8v6l-4 2v-8z",
  plugins: "M9 3v5M15 3v5M6 8h12v4a6 6 0 0 1-12 0zM12 18v3",
  users: "M12 3a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21a8 7 0 0 1 16 0",
  charts: "M3 4v16h18M7 15l4-5 3 3 6-7",
  profile: "M3 5h18M3 10h11M18 10h3M3 15h7M3 20h3",
  manual: "M12 6L3 4v14l9 2 9-2V4zM12 6v14",
  audit: "M6 3h9l4 4v14H6zM10 12h5M10 16h5",
  menu: "M4 6h16M4 12h16M4 18h16",
  close: "M6 6l12 12M18 6 6 18",
  copy: "M9 9h11v11H9zM5 15H4V4h11v1",
  theme: "M20 14A8 8 0 0 1 10 4a8 8 0 1 0 10 10z",
  logout: "M10 4H5v16h5M10 12h11M17 8l4 4-4 4",
  upload: "M12 16V4M7 9l5-5 5 5M4 16v4h16v-4",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
