// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Logins, roles, the audit log and streams of events, over HTTP. */
@NullMarked
package io.mortise.tests.login;

import org.jspecify.annotations.NullMarked;
