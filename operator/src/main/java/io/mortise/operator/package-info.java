// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/** The Kubernetes operator's program. Each custom resource has a package with its reconciler. */
@NullMarked
package io.mortise.operator;

import org.jspecify.annotations.NullMarked;
