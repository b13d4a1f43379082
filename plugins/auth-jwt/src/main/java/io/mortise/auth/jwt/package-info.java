// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Authentication with JSON Web Tokens (RFC 7519) that clients send as passwords. */
@NullMarked
package io.mortise.auth.jwt;

import org.jspecify.annotations.NullMarked;
