// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;

/** The client of a session, for checking access rules while it is not connected. */
record ClientIdentity(Principal principal, String host, String id) implements Security.Client {}
