// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import java.util.Locale;

/** The part of a record to which a transform applies. */
enum Side {
    KEY,
    VALUE;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
