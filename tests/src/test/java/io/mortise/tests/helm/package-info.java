// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The Helm chart: rendered by helm, installed into an API server, its pod started by hand. */
@NullMarked
package io.mortise.tests.helm;

import org.jspecify.annotations.NullMarked;
