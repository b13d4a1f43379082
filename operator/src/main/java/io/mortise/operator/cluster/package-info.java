// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * The resource {@code MortiseCluster}. Each pass of {@code ClusterReconciler} observes Kubernetes
 * and the active node afresh, lets the pure {@code Planner} choose one step, and takes it. {@code
 * ClusterObjects} renders what the Helm chart renders, which {@code OperatorTest} checks.
 */
@NullMarked
package io.mortise.operator.cluster;

import org.jspecify.annotations.NullMarked;
