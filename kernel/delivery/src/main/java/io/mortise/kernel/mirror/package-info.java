// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Shows the committed part of the active node's logs on a broker node, in their append order.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code
 * delivery.read}, {@code stream}, {@code partition.callback}, {@code partition.settings}, {@code
 * postings}, {@code record}, {@code runtime}. Tested by {@code BrokerNodesTest}.
 */
@NullMarked
package io.mortise.kernel.mirror;

import org.jspecify.annotations.NullMarked;
