// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Readers that fetch selected records or ranges of a log without a subscription.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.feed}, {@code
 * delivery.message}, {@code delivery.read}, {@code postings}, {@code record}, {@code routing},
 * {@code runtime} and {@code selector}.
 */
@NullMarked
package io.mortise.kernel.delivery.lookup;

import org.jspecify.annotations.NullMarked;
