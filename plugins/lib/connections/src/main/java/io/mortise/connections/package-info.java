// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Connection handling that protocol plugins share: framing, one write per turn of the event loop,
 * pausing of reads, the order of answers, deadlines, graceful shutdown and the order of closing.
 * Each plugin's bundle embeds its own copy, so this package is not a contract between plugins and
 * the broker.
 */
@NullMarked
package io.mortise.connections;

import org.jspecify.annotations.NullMarked;
