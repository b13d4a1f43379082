// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The clients that protocols admit with {@code Connection.admit}: their count, their expiry and
 * revocation, and the rates of their publishers and sessions.
 *
 * <p>Imports {@code runtime}.
 *
 * <ul>
 *   <li>A protocol that ignores backpressure and closes nothing still keeps to its tenant's quotas
 *       ({@code AdmissionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.admission;

import org.jspecify.annotations.NullMarked;
