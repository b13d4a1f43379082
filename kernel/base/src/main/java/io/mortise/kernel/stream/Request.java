// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

/** The body of a frame that is not a response. */
public interface Request extends Body {
    Op op();
}
