// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Password authentication for users whose SCRAM keys are stored in the broker's metadata. */
@NullMarked
package io.mortise.auth.builtin;

import org.jspecify.annotations.NullMarked;
