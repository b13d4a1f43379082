// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The field {@code status.scope}: where a resource may prune. {@link ScopeCheck} maintains it.
 *
 * @param broker the cluster as {@code NAMESPACE/NAME}, or the URL. Null in a status that was
 *     written without this field; the next pass records the broker of the spec
 * @param overlaps the resources, as {@code NAMESPACE/NAME}, that have declared something which this
 *     one would prune
 * @param confirmation the value of the annotation that resumes pruning, or null if no confirmation
 *     is awaited
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
record Scope(
        @Nullable String broker,
        String tenant,
        String prefix,
        List<String> overlaps,
        @Nullable String confirmation) {}
