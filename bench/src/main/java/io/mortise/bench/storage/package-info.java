// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks of partitions and storage engines, compared with the plain file layer; see
 * bench/README.md.
 */
@NullMarked
package io.mortise.bench.storage;

import org.jspecify.annotations.NullMarked;
