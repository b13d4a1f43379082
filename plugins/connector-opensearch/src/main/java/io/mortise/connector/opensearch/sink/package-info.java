// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The OpenSearch sink and its task, which writes records with bulk requests. */
@NullMarked
package io.mortise.connector.opensearch.sink;

import org.jspecify.annotations.NullMarked;
