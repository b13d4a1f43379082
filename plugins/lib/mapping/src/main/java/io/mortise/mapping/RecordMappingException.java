// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

/**
 * Thrown if the target cannot hold a record exactly, so that no retry can succeed. The message is
 * the reason that the user sees. It has no stack trace, because rejections can be frequent.
 */
public final class RecordMappingException extends Exception {
    private static final long serialVersionUID = 1L;

    public RecordMappingException(String reason) {
        super(reason, null, false, false);
    }
}
