// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.login;

/** Configuration for tests that log in often. By default, each password hash is slow on purpose. */
public final class QuickPasswords {
    /** An entry of the section {@code plugins}. */
    public static final String SETTING = "auth-builtin: {iterations: 10000}";

    /** The whole section. */
    public static final String CONFIG = "plugins: {" + SETTING + "}\n";

    private QuickPasswords() {}
}
