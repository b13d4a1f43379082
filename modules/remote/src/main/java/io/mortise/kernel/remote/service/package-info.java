// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Adds the object store, its routes and its backups to a node.
 *
 * <p>Imports {@code admin}, {@code backup}, {@code config}, {@code metadata}, {@code node}, {@code
 * partition}, {@code partition.settings}, {@code plugin}, {@code remote}, {@code runtime}, {@code
 * topic}.
 */
@NullMarked
package io.mortise.kernel.remote.service;

import org.jspecify.annotations.NullMarked;
