// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * What protocol plugins share about their clients' connections: frames out of reads, one write per
 * turn of the event loop, reasons not to read, deadlines, goodbyes, the order of closing. Each
 * plugin's bundle holds a copy of its own, so this is no contract between plugins and the broker.
 */
@NullMarked
package io.mortise.connections;

import org.jspecify.annotations.NullMarked;
