// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The SASL exchanges that several protocols offer. The kernel verifies the credentials. */
@NullMarked
package io.mortise.connections.sasl;

import org.jspecify.annotations.NullMarked;
