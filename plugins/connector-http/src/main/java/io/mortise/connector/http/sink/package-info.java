// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The sinks that write over HTTP: webhooks, InfluxDB and ClickHouse. */
@NullMarked
package io.mortise.connector.http.sink;

import org.jspecify.annotations.NullMarked;
