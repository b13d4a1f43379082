// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What HTTP listeners share: the pipeline, the login before a body is read, and the memory budget
 * for bodies and responses.
 */
@NullMarked
package io.mortise.connections.http;

import org.jspecify.annotations.NullMarked;
