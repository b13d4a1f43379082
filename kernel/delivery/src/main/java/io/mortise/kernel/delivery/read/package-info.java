// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Cursors that read one partition in commit order, from memory or from the storage engine.
 *
 * <p>Imports {@code delivery.append}, {@code delivery.message}, {@code partition.settings}, {@code
 * record} and {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.delivery.read;

import org.jspecify.annotations.NullMarked;
