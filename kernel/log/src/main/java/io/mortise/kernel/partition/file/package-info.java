// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Names the small files that are kept beside the logs, and stores the lowest unused leader epoch.
 *
 * <p>Imports {@code directory}.
 */
@NullMarked
package io.mortise.kernel.partition.file;

import org.jspecify.annotations.NullMarked;
