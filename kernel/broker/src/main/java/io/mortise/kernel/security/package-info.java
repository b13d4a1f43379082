// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Who a client is and what it may do: the chain of authenticators, users and rules in the metadata,
 * and their evaluation.
 *
 * <p>Imports {@code config}, {@code metadata}, {@code runtime}.
 *
 * <ul>
 *   <li>A rule that denies wins; without any user or rule everything is allowed ({@code
 *       RuleChecksTest}).
 *   <li>A user who is removed or gets another password has no connection left ({@code LoginsTest},
 *       {@code AccessTest}).
 *   <li>Wrong passwords hold up nobody else ({@code LoginsTest}, {@code ProcessorQueueTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.security;

import org.jspecify.annotations.NullMarked;
