// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a protocol test that does not apply when it would enter through a {@link PassiveEntry}. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@DisabledIfEnvironmentVariable(
        named = PassiveEntry.VARIABLE,
        matches = "true|broker",
        disabledReason = "It applies only to a single node")
public @interface SingleNode {
    /** Returns the reason why the test does not apply to a cluster. */
    String value();
}
