// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers records to subscribers in append order: live through feeds, and from a backlog through
 * catch-up readers. A {@link DeliveryLoop} owns the state of one tenant on one event loop.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code
 * delivery.read}, {@code postings}, {@code record}, {@code routing}.
 */
@NullMarked
package io.mortise.kernel.delivery.feed;

import org.jspecify.annotations.NullMarked;
