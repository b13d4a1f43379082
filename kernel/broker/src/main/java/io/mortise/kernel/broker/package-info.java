// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles the kernel's packages and the plugins into a running broker. {@code ActiveServices}
 * starts them in order, and {@link io.mortise.kernel.broker.EmbeddedBroker} is the API for other
 * programs.
 *
 * <p>Imports all other packages of the kernel, except those of a cluster and of the optional
 * modules.
 *
 * <ul>
 *   <li>A broker that would accept unauthenticated clients from other machines does not start
 *       ({@code EmbeddedBrokerTest}).
 *   <li>A ready broker serves every client that is allowed to connect ({@code ReadinessTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.broker;

import org.jspecify.annotations.NullMarked;
