// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs links, which copy topics and the positions of groups from another cluster, and promotes,
 * verifies and returns their topics. The runtime reaches it through {@code LinkTasks}.
 *
 * <p>Imports {@code connector}, {@code delivery.message}, {@code delivery.read}, {@code metadata},
 * {@code partition}, {@code partition.settings}, {@code position}, {@code record}, {@code routing}
 * and {@code topic}.
 */
@NullMarked
package io.mortise.kernel.connector.link;

import org.jspecify.annotations.NullMarked;
