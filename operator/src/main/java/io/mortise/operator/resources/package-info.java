// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The custom resource {@code MortiseResources}, whose spec is a manifest. {@code ResourcesPass}
 * plans and applies it with the module {@code manifest}.
 */
@NullMarked
package io.mortise.operator.resources;

import org.jspecify.annotations.NullMarked;
