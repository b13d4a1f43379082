// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

/**
 * The payload of a status request, unless that is empty.
 *
 * @param application set by a node that has entered no cluster
 * @param roster set by a member for a node of its roster that is unreachable. That node may have
 *     been emptied, and may not know the member's address
 */
record StatusRequest(Admissions.@Nullable Application application, @Nullable Roster roster) {}
