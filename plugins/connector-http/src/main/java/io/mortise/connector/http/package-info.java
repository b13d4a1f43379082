// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The HTTP connectors: sinks for webhooks and databases, and a source that receives requests. */
@NullMarked
package io.mortise.connector.http;

import org.jspecify.annotations.NullMarked;
