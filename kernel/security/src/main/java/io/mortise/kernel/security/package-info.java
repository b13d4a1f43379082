// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication and authorization: the authenticator chain, the users and rules in the metadata,
 * and the evaluation of rules.
 *
 * <p>Imports {@code config}, {@code metadata}, {@code runtime}.
 *
 * <ul>
 *   <li>A deny rule takes precedence; without any user or rule everything is allowed ({@code
 *       RuleChecksTest}).
 *   <li>Removing a user or changing its password closes all of its connections ({@code LoginsTest},
 *       {@code AccessTest}).
 *   <li>Failed logins do not delay other clients ({@code LoginsTest}, {@code CpuTaskQueueTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.security;

import org.jspecify.annotations.NullMarked;
