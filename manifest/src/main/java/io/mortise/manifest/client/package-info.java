// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The client of a broker's HTTP API. */
@NullMarked
package io.mortise.manifest.client;

import org.jspecify.annotations.NullMarked;
