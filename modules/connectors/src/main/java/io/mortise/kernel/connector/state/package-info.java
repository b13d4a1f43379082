// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes the state of processors as chunks of text, and indexes their entries.
 *
 * <p>Imports no other package of the kernel.
 */
@NullMarked
package io.mortise.kernel.connector.state;

import org.jspecify.annotations.NullMarked;
