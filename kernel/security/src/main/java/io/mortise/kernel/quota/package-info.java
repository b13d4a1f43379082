// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Measures what tenants use, and tells protocols when to slow or refuse a client. The active node
 * has the totals of the cluster, and broker nodes exchange their use with it.
 *
 * <p>Imports {@code stream}, {@code metadata}, {@code runtime} and {@code security}.
 */
@NullMarked
package io.mortise.kernel.quota;

import org.jspecify.annotations.NullMarked;
