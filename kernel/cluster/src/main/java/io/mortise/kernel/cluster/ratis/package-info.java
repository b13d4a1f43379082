// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The group log on Apache Ratis. Only this package and {@code metadata.ratis} use Ratis.
 *
 * <p>Imports {@code cluster.group}, {@code cluster.member}, {@code cluster.peer}, {@code config},
 * {@code directory}, {@code metadata.ratis}, {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.cluster.ratis;

import org.jspecify.annotations.NullMarked;
