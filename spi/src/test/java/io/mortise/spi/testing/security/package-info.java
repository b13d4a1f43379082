// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The compatibility kit for authenticators: extend {@link
 * io.mortise.spi.testing.security.AuthenticatorTck}.
 */
@NullMarked
package io.mortise.spi.testing.security;

import org.jspecify.annotations.NullMarked;
