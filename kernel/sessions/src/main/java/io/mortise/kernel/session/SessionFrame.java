// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.stream.Request;

/** A request about one lent session, whose number begins the body. */
interface SessionFrame extends Request {
    long session();
}
