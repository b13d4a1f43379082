// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Creates MongoDB clients and classifies the driver's exceptions. */
@NullMarked
package io.mortise.connector.mongodb.client;

import org.jspecify.annotations.NullMarked;
