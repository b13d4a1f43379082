// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The REST API of a live broker, beside real clients of every protocol. */
@NullMarked
package io.mortise.tests.api;

import org.jspecify.annotations.NullMarked;
