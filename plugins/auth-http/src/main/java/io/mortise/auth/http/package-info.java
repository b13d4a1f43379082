// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Authentication by an HTTP service, to which the credentials of clients are posted. */
@NullMarked
package io.mortise.auth.http;

import org.jspecify.annotations.NullMarked;
