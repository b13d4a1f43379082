// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The segment storage engine. It stores each log in its own files (extents), and writes small
 * appends of all logs to a shared commit log first.
 *
 * <p>In names, "own" refers to a log's extent files as opposed to the shared commit files and
 * packs. A round is one pass of the writer over all logs that have new data.
 */
@NullMarked
package io.mortise.storage.segment;

import org.jspecify.annotations.NullMarked;
