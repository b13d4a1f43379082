// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.assembly;

/** Thrown if a broker cannot be assembled as requested. The message is for the operator. */
public final class AssemblyException extends Exception {
    private static final long serialVersionUID = 1L;

    AssemblyException(String message) {
        super(message);
    }
}
