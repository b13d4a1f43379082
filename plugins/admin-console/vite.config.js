// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

export default {
  root: "src/main/web",
  // Relative addresses: a reverse proxy may serve the console below any path.
  base: "./",
  build: {
    outDir: "../../../target/web/console",
    emptyOutDir: true,
    target: "es2022",
    modulePreload: false,
    reportCompressedSize: false,
  },
  server: { proxy: { "/api/v1": process.env.MORTISE_URL ?? "http://localhost:8080" } },
};
