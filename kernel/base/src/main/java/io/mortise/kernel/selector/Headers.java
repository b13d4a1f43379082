// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import org.jspecify.annotations.Nullable;

/** The headers of one message. */
@FunctionalInterface
interface Headers {
    /** Returns the value of the first header with this name as text, or null if there is none. */
    @Nullable String get(String name);
}
