// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The audit log, which records who changed what and when, as JSON lines below {@code data/audit/}.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>A recorded event survives a power loss, and a partly written event does not hide others
 *       ({@code AuditFilesTest}).
 *   <li>Every change is attributed to a user, and no secret is recorded ({@code AuditTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.audit;

import org.jspecify.annotations.NullMarked;
