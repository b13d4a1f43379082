// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The HTTP client for a cluster, which classifies errors as retriable or permanent. */
@NullMarked
package io.mortise.connector.opensearch.client;

import org.jspecify.annotations.NullMarked;
