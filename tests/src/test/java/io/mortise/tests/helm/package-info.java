// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the Helm chart and the Compose file, and a local Kubernetes in which brokers run. */
@NullMarked
package io.mortise.tests.helm;

import org.jspecify.annotations.NullMarked;
