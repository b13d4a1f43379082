// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The webhook client: address restrictions, request signing and classification of responses. */
@NullMarked
package io.mortise.connector.http.client;

import org.jspecify.annotations.NullMarked;
