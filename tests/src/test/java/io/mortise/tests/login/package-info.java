// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Logins, also through a directory or a service; roles, the audit log and streams of events. */
@NullMarked
package io.mortise.tests.login;

import org.jspecify.annotations.NullMarked;
