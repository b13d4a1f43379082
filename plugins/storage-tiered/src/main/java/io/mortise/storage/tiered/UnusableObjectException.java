// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import java.io.IOException;

/** The store has an object, but readers must wait for an intact copy of it. */
final class UnusableObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    UnusableObjectException(String key, String problem) {
        super("the object " + key + " " + problem);
    }
}
