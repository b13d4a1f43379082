// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The identity of a partition, its settings from the topic, and the options of the node.
 *
 * <p>Imports {@code tier}.
 */
@NullMarked
package io.mortise.kernel.partition.settings;

import org.jspecify.annotations.NullMarked;
