// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.cli.Main;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

/** The result of a command. */
record Outcome(int exitCode, String out, String err) {
    /** Runs the command line in this JVM. */
    static Outcome of(Map<String, String> environment, String... words) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code =
                Main.run(
                        environment, new PrintWriter(out, true), new PrintWriter(err, true), words);
        return new Outcome(code, out.toString(), err.toString());
    }

    /** Asserts the exit code. */
    Outcome exits(int expected) {
        assertThat(exitCode).as("%s%s", out, err).isEqualTo(expected);
        return this;
    }

    /** Asserts success and returns the standard output. */
    String ok() {
        return exits(0).out();
    }
}
