// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Who changed what, and when: files of JSON lines below {@code data/audit/}.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>An event that was recorded survives a power loss, and a torn one hides no other ({@code
 *       AuditFilesTest}).
 *   <li>Every change has a name, and no secret is recorded ({@code AuditTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.audit;

import org.jspecify.annotations.NullMarked;
