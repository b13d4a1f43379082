// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The HTTP source: receives requests and writes their bodies to a topic. */
@NullMarked
package io.mortise.connector.http.source;

import org.jspecify.annotations.NullMarked;
