// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** A sink connector for OpenSearch and Elasticsearch. */
@NullMarked
package io.mortise.connector.opensearch;

import org.jspecify.annotations.NullMarked;
