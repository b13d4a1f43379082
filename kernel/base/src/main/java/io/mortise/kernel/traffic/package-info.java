// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the messages of this node's clients by topic. Each event loop counts without
 * synchronization, and a sampler collects the counts every few seconds, at a cost that depends only
 * on the clients that were active.
 *
 * <p>Imports {@code stream} and {@code routing}.
 */
@NullMarked
package io.mortise.kernel.traffic;

import org.jspecify.annotations.NullMarked;
