// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Manifests: files that declare a broker's resources. This package parses them ({@link
 * io.mortise.manifest.Manifest}), compares them with a broker and applies the differences ({@link
 * io.mortise.manifest.Plan}), and writes them ({@link io.mortise.manifest.Export}).
 *
 * <p>It is an ordinary client of the HTTP API, so access rules and the audit log apply as usual. It
 * reads neither files nor the environment.
 *
 * <p>To add a kind of resource, implement {@code Kind} and list it in {@code Kinds}. The parser and
 * the JSON Schema follow from its fields.
 */
@NullMarked
package io.mortise.manifest;

import org.jspecify.annotations.NullMarked;
