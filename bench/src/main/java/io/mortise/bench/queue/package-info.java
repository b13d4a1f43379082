// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Benchmarks of the kernel's queues, without a wire protocol. */
@NullMarked
package io.mortise.bench.queue;

import org.jspecify.annotations.NullMarked;
