// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Connects the publisher and the feeds of each event loop, and offers them to sessions and plugins.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.feed}, {@code
 * delivery.lookup}, {@code delivery.message}, {@code delivery.publish}, {@code record}, {@code
 * routing} and {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.delivery.loop;

import org.jspecify.annotations.NullMarked;
