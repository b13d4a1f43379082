// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Sink and source connectors for Apache Pulsar. */
@NullMarked
package io.mortise.connector.pulsar;

import org.jspecify.annotations.NullMarked;
