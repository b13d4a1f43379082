// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Views of stored records as messages, and the values that identify a position in a log.
 *
 * <p>Imports {@code stream}, {@code record}, {@code routing}.
 */
@NullMarked
package io.mortise.kernel.delivery.message;

import org.jspecify.annotations.NullMarked;
