// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/** The conditions and refusals that reconcilers report in the status of a resource. */
@NullMarked
package io.mortise.operator.status;

import org.jspecify.annotations.NullMarked;
